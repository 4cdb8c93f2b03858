/** Time spans and their overlaps. Uses sorting and binary search, and never compares all pairs. */
import type { Recorded } from "../../../model/run/history.ts";
import type { Micros } from "../../../model/target/operation.ts";

/** Both ends are inclusive, because the order of events with equal times is unknown. */
export interface Span {
  readonly from: Micros;
  readonly until: Micros;
}

/** A list of spans that is sorted and has no overlaps, as `lastTouching` requires. */
export type Spans = readonly Span[];

export function spansOf(spans: readonly Span[]): Spans {
  const sorted = spans.toSorted((one, other) => one.from - other.from);
  const apart: Span[] = [];
  for (const { from, until } of sorted) {
    const last = apart.at(-1);
    if (last === undefined || from > last.until) apart.push({ from, until });
    else if (until > last.until) apart[apart.length - 1] = { from: last.from, until };
  }
  return apart;
}

/** The last span that overlaps the attempt, or null. */
export function lastTouching(
  spans: Spans,
  { invokedAt, completedAt }: Pick<Recorded, "invokedAt" | "completedAt">,
): Span | null {
  const last = spans[countUntil(spans, completedAt, ({ from }) => from) - 1];
  return last !== undefined && last.until >= invokedAt ? last : null;
}

/** Counts the values at or before `at`. The list must be sorted by time. */
export function countUntil<Value>(sorted: readonly Value[], at: Micros, timeOf: (value: Value) => Micros): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const value = sorted[middle];
    if (value !== undefined && timeOf(value) <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}
