/**
 * Attributes changes by time if they do not identify their operation. Each change needs an operation that was in
 * flight, and each acknowledged operation needs its change. An extra or missing change belongs to a window: the set of
 * operations that it could belong to.
 *
 * A window proves harm only if all windows without a retry or a fault have the right count. Otherwise a background job
 * is assumed to write there too, unless the changes depend on the request's amount.
 */
import { type Span, type Untied, writeOf } from "../../../model/run/writes.ts";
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

/** The extra and missing transactions that are attributed to one operation. */
export interface Booking {
  readonly surplus: number;
  readonly lacking: number;
  /** The number of operations that the change could belong to, judging by its time. */
  readonly window: number;
  /** The amount of the operation's change, if it is unusual. */
  readonly odd?: number;
  /** A change with an unusual amount or state may explain the difference. */
  readonly isDoubtful: boolean;
}

/** Has entries only for operations whose changes differ from the expected ones. */
export type Bookings = ReadonlyMap<WrittenUse, Booking>;

interface Slot extends Span {
  readonly use: WrittenUse;
}

interface Rule {
  /** Changes with an unusual amount or state count too. */
  readonly takesOdd: boolean;
  /** A change may come at any time after its operation. */
  readonly isLate: boolean;
  /**
   * Allows blaming an operation that had no retry or fault: for missing changes (`loss`), or also for extra ones
   * (`both`).
   */
  readonly blames?: "loss" | "both";
}

/** The attribution rules, strictest first. */
const RULES: readonly Rule[] = [false, true].flatMap((isLate) =>
  [false, true].map((takesOdd) => ({ takesOdd, isLate })),
);

/**
 * Attributes the changes at one table or column. `measures` is keyed by operation name. Returns null if no rule fits,
 * so requests do not explain the changes.
 */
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
  // Allows late changes only for a required write. Otherwise any background job would fit.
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
  // A background job cannot explain a missing change, or one with the amount of our requests. So fault-free operations
  // can be blamed for those.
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

  /** Returns false if a window without a retry or a fault has an extra or missing change. */
  addUp(): boolean {
    const slots = this.#environment.uses.map((use) => slotsOf(use, this.#measureOf(use), this.#rule.isLate));
    const short = slots.flatMap((own) => own.due);
    const long = short.map(untilAttemptsEnd);
    // Prefers the short time slots, which show more exactly which operation lacks its change.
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
    // Ignores changes during a setup or another payload, whose expected writes are unknown.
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

/** The time slots for an operation's unattributed transactions: required (`due`) and allowed (`spare`). */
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
 * Whether a later write of this operation would be attributed by its key. A later unattributed change then belongs to
 * another operation. After a fault, a repair may write without the key, unless the row itself holds it.
 */
function wouldNameIt({ hasOwnKey, isDisturbed }: WrittenUse, { traits, kind }: Measure): boolean {
  if (!hasOwnKey || traits.has("untied") || traits.has("late")) return false;
  return (kind === "rows" && traits.has("key")) || (traits.has("with-key") && !isDisturbed);
}

/**
 * Extends the slot to the end of all attempts, because a duplicate can get its replay while the original still writes.
 */
function untilAttemptsEnd(slot: Slot): Slot {
  const earlier = slot.use.flights.filter(({ from }) => from <= slot.until);
  return { ...slot, until: earlier.reduce((last, { until }) => Math.max(last, until), slot.until) };
}

/**
 * Whether the operation could cause an extra change. One attempt executes at most once, unless the service retries
 * internally after a fault.
 */
function maySurplus({ attempts, allowed, isDisturbed }: WrittenUse): boolean {
  return attempts.length > allowed || isDisturbed;
}

/**
 * Sorts by likely blame: first operations with an attempt in flight, then refused operations, for which the harm is
 * smaller.
 */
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
