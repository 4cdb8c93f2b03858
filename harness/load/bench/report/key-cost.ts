/**
 * Computes the overhead of a new idempotency key. Uses the difference from requests without a key if those were
 * measured, and otherwise the statements that handle the key.
 */
import type { Cost } from "../../../model/run/cost.ts";
import type { BenchClass } from "./bench-class.ts";
import type { BenchTarget, ClassReport, Estimate } from "./bench-report.ts";

export interface KeyCost {
  /** The latency that the key adds, in microseconds. */
  readonly time: Estimate;
  /** `time` as a share of the time of a request without a key. */
  readonly share: number;
  /** True if `time` covers only the time in the data stores. */
  readonly isLowerBound: boolean;
  /** Each count is undefined if it was not measured. */
  readonly statements: number | undefined;
  readonly roundTrips: number | undefined;
  readonly commits: number | undefined;
}

export function classIn({ classes }: BenchTarget, name: BenchClass): ClassReport | undefined {
  return classes.find((one) => one.class === name && one.left === null);
}

export function medianOf(target: BenchTarget, name: BenchClass): ClassReport["figures"][number] | undefined {
  return classIn(target, name)?.figures.find(({ quantile }) => quantile === "p50");
}

export function containsZero({ low, high }: Estimate): boolean {
  return low <= 0 && high >= 0;
}

/** Returns null if there is no baseline, and no statement that handles the key was found. */
export function keyCostOf(target: BenchTarget): KeyCost | null {
  const median = medianOf(target, "first-use");
  const isPaired = target.comparedWith === "baseline";
  const { key } = target.price ?? {};
  const time = isPaired ? median?.difference : key?.micros;
  if (median === undefined || !time) return null;
  const more = (...names: readonly Cost[]) => (isPaired ? differenceIn(target, names) : undefined);
  return {
    time,
    // The divisor has a minimum. Its two values come from different requests, so on a busy machine their difference can
    // be near zero.
    share: time.value / Math.max(median.absolute.value - time.value, median.absolute.value / 10),
    isLowerBound: !isPaired,
    statements: more("statements", "redis-commands") ?? key?.statements,
    roundTrips: key?.roundTrips ?? more("round-trips"),
    commits: more("commits") ?? key?.commits,
  };
}

function differenceIn(target: BenchTarget, names: readonly Cost[]): number | undefined {
  const { costs, costsOfReference } = classIn(target, "first-use") ?? {};
  const counted = names.filter((name) => costs?.[name] !== undefined);
  if (!costs || !costsOfReference || counted.length === 0) return undefined;
  const difference = counted.reduce((sum, name) => sum + (costs[name] ?? 0) - (costsOfReference[name] ?? 0), 0);
  return Math.round(difference * 100) / 100;
}
