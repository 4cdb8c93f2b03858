/** One result for the whole bench, with its reasons. */
import type { BenchReport, BenchTarget, ThresholdResult } from "./report/bench-report.ts";
import { nameOf } from "./report/bench-words.ts";
import { cleanupWarnings, targetWarnings } from "./warnings.ts";

/**
 * A violation decides the result, whatever the latencies are. Next come warnings, which make the figures unreliable,
 * and then the thresholds. The reasons list both warnings and thresholds. `hasGrown`: a limit of `--against` is missed.
 * That outweighs a warning, because such a limit is decided only by figures that no warning concerns.
 */
export function resultOf(
  targets: readonly BenchTarget[],
  thresholds: readonly ThresholdResult[],
  loadWarnings: readonly string[],
  lateMicrosMax: number,
  hasGrown: boolean,
): Pick<BenchReport, "result" | "reasons"> {
  const violated = targets.filter((target) => target.verdict === "fail");
  if (violated.length > 0) {
    const reasons = violated.flatMap(({ target, violations }) =>
      violations.map(({ invariant, count }) => `${target} violates ${invariant} (${count})`),
    );
    return { result: "fail", reasons };
  }
  const warnings = [
    ...loadWarnings,
    ...targets.flatMap((target) => [
      ...targetWarnings(target, nameOf(target, targets)),
      ...cleanupWarnings(target, lateMicrosMax),
    ]),
  ];
  const reasonsOf = (result: ThresholdResult["result"]): string[] =>
    thresholds
      .filter((one) => one.result === result)
      .map(({ text, target, reason }) => `${text} (${target}): ${reason}`);
  const [missed, unknown] = [reasonsOf("missed"), reasonsOf("unknown")];
  const reasons = [...warnings, ...missed, ...unknown];
  if (warnings.length > 0 && !hasGrown) return { result: "inconclusive", reasons };
  if (missed.length > 0) return { result: "missed", reasons };
  return { result: unknown.length > 0 ? "inconclusive" : "pass", reasons };
}
