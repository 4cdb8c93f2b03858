/**
 * The expected write of one operation to one table or column. Only the sample requests and the target file define it.
 * If the judged operations could change it, a frequent defect would look normal.
 */
import { grouped } from "../../../core/grouped.ts";
import { CLEAN_SAMPLES_MIN, SUM_TOLERANCE } from "../../../model/run/tolerances.ts";
import type { SampleWrite, Trait, Write } from "../../../model/run/writes.ts";

export interface Standard {
  /** The amount that one operation writes. Null if it varies, so that only transactions are counted. */
  readonly unit: number | null;
  /** The number of transactions per operation. */
  readonly commits: number;
  /** The amount that the rows copy from the request. Null if there is none, or if it varies. */
  readonly copied: number | null;
  /** An operation may omit this write. */
  readonly isOptional: boolean;
  /** Some sample request deviates from the expected write. */
  readonly isUneven: boolean;
}

export interface CleanWrites {
  /** The write of each sample request that was sent once. */
  readonly once: readonly (SampleWrite | undefined)[];
  /** The write of each retried sample request. Empty if retries repeat the write. */
  readonly retried: readonly (SampleWrite | undefined)[];
  /** The writes of the run's operations that were sent once, without a fault. */
  readonly controls: readonly Write[];
  readonly traits: ReadonlySet<Trait>;
  readonly isTransient: boolean;
  /** The list in the target file that names exactly this table or column. */
  readonly answer: "count" | "sometimes" | null;
}

export function standardOf(clean: CleanWrites): Standard {
  const { once, retried, controls, traits, answer } = clean;
  const samples = [...once, ...retried].filter((one) => one !== undefined);
  const shown = samples.length > 0 ? samples : controls;
  const isEffect = samples.length >= CLEAN_SAMPLES_MIN && (traits.has("amount") || traits.has("in-response"));
  const isDue = answer === null ? !once.includes(undefined) || isEffect : answer === "count";
  const usual = isDue ? usualOf(shown, clean) : null;
  if (usual !== null) {
    const meets = (one: Write | undefined): boolean =>
      one?.commits === usual.commits &&
      (usual.unit === null ? one.kind === "sum" : isNear(amountOf(clean, one), usual.unit));
    const amounts = new Set(shown.flatMap((one) => (meets(one) ? [one.amount ?? null] : [])));
    const copied = amounts.size === 1 ? ([...amounts][0] ?? null) : null;
    return { ...usual, copied, isOptional: false, isUneven: ![...once, ...retried].every(meets) };
  }
  const fewest = Math.min(...[...samples, ...controls].map(({ commits }) => commits));
  const commits = Number.isFinite(fewest) ? fewest : Number(answer === "sometimes");
  return { unit: null, commits, copied: null, isOptional: true, isUneven: samples.length > 0 };
}

/** The typical amount and number of transactions. Null if the writes have nothing in common. */
function usualOf(
  writes: readonly (Write & Partial<SampleWrite>)[],
  clean: CleanWrites,
): Pick<Standard, "unit" | "commits"> | null {
  const { traits, answer } = clean;
  const commits = Math.min(...writes.map((one) => one.commits));
  // Uses the writes with the fewest transactions. The others may include a background job or a duplicate effect.
  const amounts = writes.flatMap((one) => (one.commits === commits ? amountOf(clean, one) : []));
  const byAmount = [...grouped(amounts, (amount) => amounts.findIndex((other) => isNear(amount, other))).values()];
  const [[unit = 0] = [], next = []] = byAmount.toSorted((one, other) => other.length - one.length);
  if (unit === 0) return null;
  // Two workers may have run each sample's job, so this counts only one copy.
  const doubled = writes.find(({ copies }) => copies !== undefined);
  if (doubled?.copies !== undefined && traits.has("late") && traits.has("amount"))
    return { unit: doubled.net / doubled.copies, commits: 1 };
  // Accepts the majority amount despite one other value, unless `count` lists the place, because the user could then
  // not allow the exception.
  const hasMajority = byAmount.length === 2 && 2 * next.length < amounts.length && answer === null;
  if (byAmount.length === 1 || hasMajority) {
    const same = writes.filter(
      (one) => isNear(amountOf(clean, one), unit) && (traits.has("named") || one.commits === commits),
    );
    return { unit, commits: Math.max(...same.map((one) => one.commits)) };
  }
  return traits.has("late") && !traits.has("amount") ? null : { unit: null, commits };
}

export function amountOf({ isTransient }: { readonly isTransient: boolean }, write: Write | undefined): number {
  return (write?.net ?? 0) + (isTransient ? (write?.deleted ?? 0) : 0);
}

export function isNear(one: number, other: number): boolean {
  return Math.abs(one - other) <= Math.abs(other) * SUM_TOLERANCE;
}
