/**
 * What one operation must write to one place. Only the samples and the target file set this standard. If the judged
 * operations could lower it, a frequent defect would become normal.
 */
import { grouped } from "../../core/grouped.ts";
import { CLEAN_SAMPLES_MIN, SUM_TOLERANCE } from "../../model/run/tolerances.ts";
import type { SampleWrite, Trait, Write } from "../../model/run/writes.ts";

export interface Standard {
  /** What one operation writes. Null: the amount varies, so only its transactions count. */
  readonly unit: number | null;
  /** The transactions of one operation. */
  readonly commits: number;
  /** What its rows copy from the request. Null: nothing, or it varies. */
  readonly copied: number | null;
  /** An operation may lack it. */
  readonly isOptional: boolean;
  /** Some sample does not meet it. */
  readonly isUneven: boolean;
}

export interface CleanWrites {
  /** One for each plain sample. */
  readonly once: readonly (SampleWrite | undefined)[];
  /** One for each retried sample, unless retries write there again. */
  readonly retried: readonly (SampleWrite | undefined)[];
  /** Of the operations of the run that were sent once, without a fault. */
  readonly controls: readonly Write[];
  readonly traits: ReadonlySet<Trait>;
  readonly isTransient: boolean;
  /** The list of the target file that names this very place. */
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

/** Null: the writes agree on nothing. */
function usualOf(
  writes: readonly (Write & Partial<SampleWrite>)[],
  clean: CleanWrites,
): Pick<Standard, "unit" | "commits"> | null {
  const { traits, answer } = clean;
  const commits = Math.min(...writes.map((one) => one.commits));
  // A background job may have written into the window of a sample, and a sample may have taken effect twice.
  const amounts = writes.flatMap((one) => (one.commits === commits ? amountOf(clean, one) : []));
  const byAmount = [...grouped(amounts, (amount) => amounts.findIndex((other) => isNear(amount, other))).values()];
  const [[unit = 0] = [], next = []] = byAmount.toSorted((one, other) => other.length - one.length);
  if (unit === 0) return null;
  // Two workers may have taken the job of every sample.
  const doubled = writes.find(({ copies }) => copies !== undefined);
  if (doubled?.copies !== undefined && traits.has("late") && traits.has("amount"))
    return { unit: doubled.net / doubled.copies, commits: 1 };
  // Beside one exception, the usual amount still counts. With `count`, the owner could not allow that exception.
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
