/**
 * Detects a value that only the first operation changes, because all operations set the same value, such as `paid =
 * true` on a shared account. This must not be mistaken for unequal operations or for a timer.
 */
import { isListed, type Sample, type Span, type TableRules, writeOf } from "../../../model/run/writes.ts";
import { overlap } from "./matching.ts";
import type { Measure } from "./measures.ts";
import type { Environment } from "./windows.ts";
import { isFirst, type WrittenUse } from "./written-uses.ts";

/** `samples` belong to one operation, in the order in which they were sent. */
export function isFirstValue(
  measure: Measure,
  samples: readonly Sample[],
  environments: readonly Environment[],
  { count, sometimes = [] }: TableRules,
): boolean {
  if (measure.kind !== "state" || !measure.isOptional || isListed([...count, ...sometimes], measure)) return false;
  return (
    samples.every(({ writes }, index) => (writeOf(measure, writes)?.commits ?? 0) <= Number(index === 0)) &&
    environments.every((one) => isChangedOnlyFirst(measure, one))
  );
}

/** Allows one change per user, because each user may have a separate row. */
function isChangedOnlyFirst(measure: Measure, { uses, untied }: Environment): boolean {
  const writers = uses.filter(({ writes }) => writeOf(measure, writes));
  const spans = untied.flatMap((one) => (writeOf(measure, one.writes) ? one.spans : []));
  const commits = writers.reduce((sum, { writes }) => sum + (writeOf(measure, writes)?.commits ?? 0), spans.length);
  if (commits === 0) return true;
  if (commits > Math.max(1, new Set(uses.map(({ attempts }) => attempts[0]?.attempt.caller)).size)) return false;
  const isFirstOfEndpoint = (use: WrittenUse): boolean =>
    isFirst(
      use,
      uses.filter(({ endpoints }) => endpoints.join() === use.endpoints.join()),
    );
  // A change before all operations comes from the request that prepares the environment.
  const isOfFirst = (span: Span): boolean =>
    uses.every(({ flights }) => flights.every(({ from }) => from > span.until)) ||
    uses.some((use) => use.flights.some((flight) => overlap(flight, span)) && isFirstOfEndpoint(use));
  return writers.every(isFirstOfEndpoint) && spans.every(isOfFirst);
}
