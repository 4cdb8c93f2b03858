/** The first line of bench.html. It names a cost only if the bench measured one that can be trusted. */

import { durationText } from "../../../load/report/charts/chart-axis.ts";
import { rateText } from "../../../load/report/load-words.ts";
import { counted } from "../../../report/reporters/counted.ts";
import type { BenchClass } from "../bench-class.ts";
import type { BenchReport, BenchTarget, ClassReport, Estimated } from "../bench-report.ts";
import { isDistortedByShed, percentText, shedIn, shedShareOf } from "../bench-shed.ts";

export function classIn({ classes }: BenchTarget, name: BenchClass): ClassReport | undefined {
  return classes.find((one) => one.class === name && one.left === null);
}

export function medianOf(target: BenchTarget, name: BenchClass): ClassReport["figures"][number] | undefined {
  return classIn(target, name)?.figures.find(({ quantile }) => quantile === "p50");
}

export function containsZero({ low, high }: Estimated): boolean {
  return low <= 0 && high >= 0;
}

export function microsText(micros: number): string {
  return durationText(Math.abs(micros) / 1000);
}

export function benchHeadline(report: BenchReport): string {
  const { result, targets, generator, load, thresholds } = report;
  const broken = targets.find(({ violations }) => violations.length > 0);
  if (broken !== undefined) return violationHeadline(broken, targets.length > 1);
  if (generator.lateMicros.p99 > generator.lateMicrosMax) {
    return `Inconclusive: the load generator fell behind at ${rateText(load.rate)} requests/s`;
  }
  if (targets.some(({ classes }) => classes.some(isDistortedByShed))) {
    return `${percentText(shedShareOf(shedIn(targets)))} of the requests were shed at ${rateText(load.rate)} requests/s`;
  }
  // If only thresholds are undecided, the figures themselves are sound.
  const thresholdReasons = thresholds.filter((one) => one.result !== "met").length;
  if (result !== "pass" && report.reasons.length > thresholdReasons) {
    return "Inconclusive: this run did not measure the cost of a key reliably";
  }
  const [only, ...others] = targets;
  return only !== undefined && others.length === 0 ? costHeadline(only) : rangeHeadline(targets);
}

function violationHeadline({ target, violations }: BenchTarget, isOneOfMany: boolean): string {
  const countOf = (id: string): number => violations.find(({ invariant }) => invariant === id)?.count ?? 0;
  const [twice, lost] = [countOf("at-most-one-effect"), countOf("acknowledged-effect-exists")];
  const where = isOneOfMany ? ` in ${target}` : "";
  if (twice > 0) return `${counted(twice, "operation")} took effect more than once${where}`;
  if (lost > 0) return `${counted(lost, "confirmed operation")} had no effect${where}`;
  return `${counted(violations.length, "promise was", "promises were")} broken under load${where}`;
}

export function costHeadline(target: BenchTarget): string {
  const median = medianOf(target, "first-use");
  if (median === undefined) return "No first request was measured";
  const { absolute, difference } = median;
  if (target.comparedWith !== "baseline" || difference === null) {
    return `A first request with a key takes ${microsText(absolute.value)}`;
  }
  if (containsZero(difference)) return "A key makes no measurable difference to a first request";
  return `A key makes a first request ${microsText(difference.value)} ${difference.value > 0 ? "slower" : "faster"}`;
}

function rangeHeadline(targets: readonly BenchTarget[]): string {
  const medians = targets.flatMap((target) => medianOf(target, "first-use")?.absolute.value ?? []);
  if (medians.length === 0) return "No first request was measured";
  const range = `${microsText(Math.min(...medians))} to ${microsText(Math.max(...medians))}`;
  return `A first request with a key takes ${range} in ${counted(medians.length, "target")}`;
}
