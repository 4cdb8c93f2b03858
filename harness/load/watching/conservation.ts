/**
 * Counts the changes and calls of a whole load that cannot be matched to an operation. For each place (a table, column,
 * or route), the count must never exceed what the operations started so far may cause. At the end, it must reach what
 * the acknowledged operations must cause. This check needs no pause in the traffic, and keeps only a few numbers per
 * second and window.
 */
import type { Share } from "../../model/run/footprint.ts";
import type { Span } from "../../model/run/writes.ts";
import type { Micros } from "../../model/target/operation.ts";

const SECOND_MICROS = 1_000_000;

/**
 * The kinds of change:
 * - `usual`: like the change of an operation.
 * - `odd`: has a different amount or state.
 * - `unknown`: the log does not show what changed.
 * - `undone`: reverts an earlier change.
 * - `late`: names an operation whose window was already final.
 */
export type StepKind = "usual" | "odd" | "unknown" | "undone" | "late";

/** The operations that may have caused surplus changes, because they had a retry, a failure, or a fault. */
export interface Suspects {
  readonly operations: number;
  /** How many extra executions these operations can explain. */
  readonly executions: number;
  /** The total number of attempts of these operations, not counting each first attempt. */
  readonly retries: number;
}

export interface WindowShares {
  readonly openedAt: Micros;
  readonly shares: readonly Share[];
  readonly suspects: Suspects;
  /** The suspects that had a timeout or a server error. */
  readonly interrupted: Suspects;
}

export interface Balance {
  /** The expected changes, summed over all windows. */
  readonly share: Share;
  /** The number of changes that were actually counted. */
  readonly steps: number;
  /** The moment of the largest surplus: how many changes existed, and how many the operations could have made. */
  readonly peak: { readonly steps: number; readonly may: number };
  /** `seen` counts the changes that may belong to operations. `odd` counts those with an unusual amount or state. */
  readonly seen: number;
  readonly odd: number;
  /** How many operations with an unknown outcome made no change. Each of them can hide one duplicate. */
  readonly unused: number;
  /** When the counted changes first exceeded the allowed number. */
  readonly at: Micros;
  /** An estimate of how many operations caused the extra changes. */
  readonly operations: number;
  /**
   * False if the operations with a retry or a fault cannot explain the surplus. Something else then writes to this
   * place too.
   */
  readonly isExplained: boolean;
}

export interface Counting {
  readonly takesOdd: boolean;
  /** The number of shards. Each makes about as many changes as this one. */
  readonly shards: number;
}

type Second = Record<StepKind, number> & { from: Micros; until: Micros; hasSuspect: boolean };

export class Conservation {
  /** From this time on, the service may still be processing a request whose client has given up. */
  interruptedAt = Infinity;
  /** The counts, by place and then by second of the load. */
  readonly #places = new Map<string, Map<number, Second>>();
  readonly #windows = new Map<number, WindowShares>();

  count(place: string, kind: StepKind, { from, until }: Span, steps = 1): void {
    const seconds = this.#places.get(place) ?? new Map<number, Second>();
    this.#places.set(place, seconds);
    const number = Math.floor(until / SECOND_MICROS);
    const second = seconds.get(number) ?? {
      usual: 0,
      odd: 0,
      unknown: 0,
      undone: 0,
      late: 0,
      from,
      until,
      hasSuspect: false,
    };
    seconds.set(number, second);
    second[kind] += steps;
    second.from = Math.min(second.from, from);
    second.until = Math.max(second.until, until);
  }

  /**
   * Replaces the earlier entry of the window. `flights` are the periods in which its suspects were in flight. Call it
   * after their changes have been counted.
   */
  setWindow(number: number, window: WindowShares, flights: readonly Span[]): void {
    this.#windows.set(number, window);
    for (const { from, until } of flights) {
      if (until === Infinity) this.interruptedAt = Math.min(this.interruptedAt, from);
      else for (const seconds of this.#places.values()) markSuspect(seconds, { from, until });
    }
  }

  /** A copy in which a defect can be planted. */
  copy(): Conservation {
    const copy = new Conservation();
    copy.interruptedAt = this.interruptedAt;
    for (const [place, seconds] of this.#places) copy.#places.set(place, structuredClone(seconds));
    for (const [number, window] of this.#windows) copy.#windows.set(number, window);
    return copy;
  }

  /** The number of changes of this kind in the given places. */
  total(kind: StepKind, places: readonly string[]): number {
    return sum(places, (place) => sum([...(this.#places.get(place)?.values() ?? [])], (one) => one[kind]));
  }

  /** The places that were judged in at least one window. */
  get places(): readonly string[] {
    return [...new Set([...this.#windows.values()].flatMap(({ shares }) => shares.map(({ id }) => id)))];
  }

  /** The expected changes at `place`, summed over all windows. `place` must be one of `places`. */
  shareAt(place: string): Share {
    return joined([...this.#windows.values()].flatMap(({ shares }) => shares.filter(({ id }) => id === place)));
  }

  /**
   * Compares the counted and the expected changes at `place`, which must be in `places`. Call this after the last
   * `setWindow`.
   */
  balanceAt(place: string, { takesOdd, shards }: Counting): Balance {
    const windows = [...this.#windows.values()].sort((one, other) => one.openedAt - other.openedAt);
    const shares = windows.map(({ shares: all }) => all.find(({ id }) => id === place));
    const share = this.shareAt(place);
    const seconds = [...(this.#places.get(place)?.values() ?? [])].sort((one, other) => one.until - other.until);
    const stepsIn = ({ usual, odd, late }: Second): number => late + (share.isTied ? 0 : usual + (takesOdd ? odd : 0));
    const undone = this.total("undone", [place]);
    let [steps, may, at, next] = [0, 0, Infinity, 0];
    let peak = { steps, may };
    for (const second of seconds) {
      // Adds the changes that each window opened so far allows. A window without an expected count for this place
      // allows any number.
      for (; (windows[next]?.openedAt ?? Infinity) <= second.until; next += 1)
        may += (shares[next]?.may ?? Infinity) * shards;
      steps += stepsIn(second);
      if (steps - undone > may) at = Math.min(at, second.until);
      if (steps - undone - may >= peak.steps - peak.may) peak = { steps: steps - undone, may };
    }
    const seen = sum(seconds, ({ usual, odd, unknown, late }) => usual + odd + unknown + late);
    const executions = Math.ceil((peak.steps - peak.may) / share.unit);
    const [suspects, interrupted] = (["suspects", "interrupted"] as const).map((which) => ({
      operations: shards * sum(windows, (one) => one[which].operations),
      executions: shards * sum(windows, (one) => one[which].executions),
      retries: shards * sum(windows, (one) => one[which].retries),
    })) as [Suspects, Suspects];
    // If operations normally make unmatched changes here, any change may be the surplus. Otherwise each change must
    // coincide with a suspect in flight.
    const needsSuspects = share.isNamed && shards === 1;
    const isStray = (second: Second): boolean =>
      stepsIn(second) > second.late &&
      (second.until < (windows[0]?.openedAt ?? 0) ||
        (needsSuspects && !second.hasSuspect && second.until < this.interruptedAt));
    const late = sum(seconds, (one) => one.late);
    return {
      share,
      steps,
      peak,
      seen,
      odd: sum(seconds, (one) => one.odd),
      unused: share.isTied
        ? 0
        : Math.floor(
            Math.max(0, Math.min(share.may - share.must + (share.mayLack ?? 0), share.may - steps)) / share.unit,
          ),
      at,
      operations: Math.min(
        executions,
        late + likelyOperations(executions, executions <= interrupted.executions ? interrupted : suspects),
      ),
      isExplained: executions <= late + suspects.executions && !seconds.some(isStray),
    };
  }
}

/**
 * Estimates how many operations caused these extra executions. It averages two models: each retry executes again
 * independently, or all retries of an operation do, as with a long queue.
 */
function likelyOperations(executions: number, { operations, retries }: Suspects): number {
  if (executions >= retries || retries <= operations) return Math.min(executions, operations);
  const byChance = operations * (1 - (1 - executions / retries) ** (retries / operations));
  return Math.max(Math.min(1, executions), Math.round((byChance + executions / Math.ceil(retries / operations)) / 2));
}

function markSuspect(seconds: ReadonlyMap<number, Second>, { from, until }: Span): void {
  // Includes the next second, because a change's time range may end after its request.
  for (let number = Math.floor(from / SECOND_MICROS); number <= until / SECOND_MICROS + 1; number += 1) {
    const second = seconds.get(number);
    if (second !== undefined && second.from <= until && from <= second.until) second.hasSuspect = true;
  }
}

function joined(shares: readonly Share[]): Share {
  const [first] = shares;
  if (first === undefined) throw new Error("its changes could not be counted at any time");
  const twice = shares.some(({ proves }) => proves.twice);
  const lost = shares.every(({ proves, must }) => proves.lost || must === 0);
  const [isTied, isNamed] = [shares.every((one) => one.isTied), shares.every((one) => one.isNamed)];
  return {
    ...first,
    must: sum(shares, ({ must }) => must),
    may: sum(shares, ({ may }) => may),
    mayLack: sum(shares, ({ mayLack = 0 }) => mayLack),
    isTied,
    isNamed,
    proves: { twice, lost },
  };
}

function sum<One>(all: readonly One[], of: (one: One) => number): number {
  return all.reduce((total, one) => total + of(one), 0);
}
