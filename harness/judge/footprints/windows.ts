/**
 * Books the changes that name no operation. Each needs an operation that was in flight and may still make it, and each
 * acknowledged operation needs its change. What is left over belongs to a window: the operations that could swap with it.
 * A window proves harm only if all windows without a retry or a fault add up. Otherwise a job writes there too,
 * unless the changes follow the amount of the request.
 */
import { type Span, type Untied, writeOf } from "../../model/run/writes.ts";
import { possibleExecutions, settledAmountOf } from "./executions.ts";
import { matched, overlap, windowOf } from "./matching.ts";
import type { Measure } from "./measures.ts";
import { type Step, stepsAt } from "./untied-steps.ts";
import { isControl, type WrittenUse } from "./written-uses.ts";

export interface Environment {
  readonly uses: readonly WrittenUse[];
  readonly untied: readonly Untied[];
  readonly setups: readonly Span[];
}

/** In transactions. */
export interface Booking {
  readonly surplus: number;
  readonly lacking: number;
  /** How many operations share the window. */
  readonly window: number;
  /** Its own change has this amount, which is not the usual one. */
  readonly odd?: number;
  /** An odd change may explain it. */
  readonly isDoubtful: boolean;
}

/** Only operations whose window does not add up have an entry. */
export type Bookings = ReadonlyMap<WrittenUse, Booking>;

interface Slot extends Span {
  readonly use: WrittenUse;
}

interface Rule {
  /** Odd changes count too. */
  readonly takesOdd: boolean;
  /** A change may come at any time after its operation. */
  readonly isLate: boolean;
  /** What an operation without a retry or a fault may be blamed for. */
  readonly blames?: "loss" | "both";
}

/** The strictest first. */
const RULES: readonly Rule[] = [false, true].flatMap((isLate) =>
  [false, true].map((takesOdd) => ({ takesOdd, isLate })),
);

/** `measures`: by operation of the target file, all at one place. Null: no rule fits, so requests do not explain it. */
export function booked(
  measures: ReadonlyMap<string, Measure>,
  environments: readonly Environment[],
  isCounted: boolean,
): Bookings | null {
  const all = [...measures.values()];
  const [site] = all;
  if (site === undefined) return null;
  const steps = environments.map(({ uses, untied }) => {
    const start = uses.reduce((first, { flights }) => Math.min(first, flights[0]?.from ?? first), Infinity);
    return stepsAt(site, all, untied).filter(({ until }) => until >= start);
  });
  const isLate = all.some(({ traits }) => traits.has("late"));
  // Any background job would fit a write that may come at any time and that no operation must make.
  const rules = RULES.filter((rule) => (rule.isLate ? all.some((one) => !one.isOptional) : !isLate));
  const bookedBy = (rule: Rule): Bookings | null => {
    const bookings = new Map<WrittenUse, Booking>();
    const fits = environments.every((one, index) =>
      new Books(one, measures, steps[index] ?? [], rule, bookings).addUp(),
    );
    return fits ? bookings : null;
  };
  for (const rule of rules) {
    const bookings = bookedBy(rule);
    if (bookings !== null) return bookings;
  }
  // A job adds changes, but it takes none away, and its changes do not have the amount of our requests.
  const hasAmount = all.every(({ traits, isOptional }) => traits.has("amount") && !isOptional);
  if (!hasAmount && !isCounted) return null;
  const found = rules.flatMap(
    (rule) => bookedBy({ ...rule, blames: hasAmount && rule.isLate === isLate ? "both" : "loss" }) ?? [],
  );
  return found.toSorted((one, other) => harmedIn(one) - harmedIn(other))[0] ?? null;
}

function harmedIn(bookings: Bookings): number {
  return [...bookings.values()].filter(({ surplus, lacking }) => surplus + lacking > 0).length;
}

class Books {
  readonly #environment: Environment;
  readonly #measures: ReadonlyMap<string, Measure>;
  readonly #steps: readonly Step[];
  readonly #odd: readonly Step[];
  readonly #rule: Rule;
  readonly #bookings: Map<WrittenUse, Booking>;

  constructor(
    environment: Environment,
    measures: ReadonlyMap<string, Measure>,
    steps: readonly Step[],
    rule: Rule,
    bookings: Map<WrittenUse, Booking>,
  ) {
    this.#environment = environment;
    this.#measures = measures;
    this.#steps = steps.filter(({ isOdd }) => rule.takesOdd || !isOdd);
    this.#odd = steps.filter(({ isOdd }) => isOdd);
    this.#rule = rule;
    this.#bookings = bookings;
  }

  /** False: something is left over in a window in which nothing went wrong. */
  addUp(): boolean {
    const slots = this.#environment.uses.map((use) => slotsOf(use, this.#measureOf(use), this.#rule.isLate));
    const short = slots.flatMap((own) => own.due);
    const long = short.map(untilAttemptsEnd);
    // Short slots say more exactly which operation lacks its change.
    const due = matched(long, this.#steps).size > matched(short, this.#steps).size ? long : short;
    return this.#bookLosses(due) && this.#bookSurpluses([...due, ...slots.flatMap((own) => own.spare)]);
  }

  #bookLosses(slots: readonly Slot[]): boolean {
    const pairs = matched(slots, this.#steps);
    return slots.every((slot) => {
      const step = pairs.get(slot);
      if (step !== undefined) {
        if ("isOdd" in step && step.isOdd && this.#measureOf(slot.use)?.kind === "sum")
          this.#bookings.set(slot.use, { ...this.#bookingOf(slot.use, 1), odd: step.amount });
        return true;
      }
      const { members } = windowOf(slot, this.#steps, pairs);
      const uses = [...new Set(members.map(({ use }) => use))];
      const suspects = this.#rule.blames ? uses : uses.filter((use) => !isControl(use));
      const isSpent = (use: WrittenUse): boolean =>
        (this.#bookings.get(use)?.lacking ?? 0) >= (this.#measureOf(use)?.commits ?? 0);
      return this.#book(suspects.find((use) => !isSpent(use)) ?? suspects[0], "lacking", uses.length);
    });
  }

  #bookSurpluses(slots: readonly Slot[]): boolean {
    const { uses, setups } = this.#environment;
    const pairs = matched(slots, this.#steps);
    const writers = uses.filter((use) => this.#measureOf(use) !== undefined);
    // Nothing says how much a setup or another payload writes.
    const unknown = [...setups, ...writers.flatMap((use) => (use.isPlain || use.allowed === 0 ? [] : use.flights))];
    return this.#steps.every((step) => {
      if (pairs.has(step) || unknown.some((span) => overlap(span, step))) return true;
      const during = (span: Span) => writers.filter(({ flights }) => flights.some((one) => overlap(one, span)));
      const isSuspect = (use: WrittenUse): boolean => maySurplus(use) || this.#rule.blames === "both";
      const near = during(step);
      const window = near.some(isSuspect) ? near : during(windowOf(step, slots, pairs));
      return this.#book(window.filter(isSuspect).sort(bySuspicion(step))[0], "surplus", window.length);
    });
  }

  #book(use: WrittenUse | undefined, what: "surplus" | "lacking", window: number): boolean {
    if (use === undefined) return false;
    const before = this.#bookingOf(use, window);
    this.#bookings.set(use, { ...before, [what]: before[what] + 1, window: Math.max(window, before.window) });
    return true;
  }

  #bookingOf(use: WrittenUse, window: number): Booking {
    const isDoubtful = this.#odd.some((step) => step.isMerged || overlap(step, spanOf(use)));
    return this.#bookings.get(use) ?? { surplus: 0, lacking: 0, window, isDoubtful };
  }

  #measureOf({ endpoints }: WrittenUse): Measure | undefined {
    return endpoints.flatMap((endpoint) => this.#measures.get(endpoint) ?? [])[0];
  }
}

/** The transactions that an operation must and may still make, beside those that name it. */
export function slotsOf(
  use: WrittenUse,
  measure: Measure | undefined,
  isLate: boolean,
): { readonly due: readonly Slot[]; readonly spare: readonly Slot[] } {
  if (measure === undefined) return { due: [], spare: [] };
  const write = writeOf(measure, use.writes);
  const made = settledAmountOf(measure, write) === 0 ? 0 : (write?.commits ?? 0);
  const mayComeLater = isLate && !wouldNameIt(use, measure);
  const slotOf = ({ from, until }: Span): Slot => ({ from, until: mayComeLater ? Infinity : until, use });
  const isPartial =
    measure.unit !== null && settledAmountOf(measure, write) / measure.unit < 1 && made < measure.commits;
  const isDue = isPartial || possibleExecutions(measure, write) < use.due.length;
  const hasKey = use.attempts.every(({ attempt }) => attempt.key !== null);
  const due = (use.isPlain && hasKey && isDue && !measure.isOptional ? use.due : [])
    .slice(0, measure.repeatsReference || use.operations.length === 1 ? Infinity : 1)
    .flatMap((span) => Array.from({ length: measure.commits }, () => slotOf(span)))
    .slice(possibleExecutions(measure, write) === 0 ? 0 : made);
  const spare = Math.max(0, use.allowed * measure.commits - made - due.length);
  return { due, spare: Array.from({ length: spare }, () => slotOf(spanOf(use))) };
}

/**
 * Its key would tie a later write to it, so a later change without a tie is that of another operation, such as one that
 * shares its key. After a fault, a repair may write without the key, unless the row itself holds it.
 */
function wouldNameIt({ hasOwnKey, isDisturbed }: WrittenUse, { traits, kind }: Measure): boolean {
  if (!hasOwnKey || traits.has("untied") || traits.has("late")) return false;
  return (kind === "rows" && traits.has("key")) || (traits.has("with-key") && !isDisturbed);
}

/** A duplicate can get its replay while the request that executes still writes. */
function untilAttemptsEnd(slot: Slot): Slot {
  const earlier = slot.use.flights.filter(({ from }) => from <= slot.until);
  return { ...slot, until: earlier.reduce((last, { until }) => Math.max(last, until), slot.until) };
}

/** One attempt executes at most once, unless the service tries again by itself after a fault. */
function maySurplus({ attempts, allowed, isDisturbed }: WrittenUse): boolean {
  return attempts.length > allowed || isDisturbed;
}

/** First an operation with an attempt that had not ended, then one that was refused, which is the smaller harm. */
function bySuspicion(step: Span): (one: WrittenUse, other: WrittenUse) => number {
  const rankOf = ({ attempts, allowed }: WrittenUse): number => {
    const isOpen = attempts.some(({ invokedAt, completedAt }) =>
      overlap({ from: invokedAt, until: completedAt }, step),
    );
    return 4 * Number(isOpen) + 2 * Number(allowed === 0) + Number(attempts.length > 1);
  };
  return (one, other) => rankOf(other) - rankOf(one);
}

function spanOf({ flights }: WrittenUse): Span {
  return flights.reduce((all, one) => ({ from: Math.min(all.from, one.from), until: Math.max(all.until, one.until) }));
}
