/**
 * Shed load in a bench: requests that the target refused with 429 or 503, or that timed out. It is a measurement, not a
 * failure. But if many requests of a class are shed, its latencies describe refusals and timeouts instead of the
 * idempotency layer.
 */
import type { BenchTarget, ClassReport } from "./bench-report.ts";

export const SHED_STATUSES: readonly number[] = [429, 503];

/** If a larger share of the requests is rejected or times out (is shed), the p99 is distorted. */
const SHED_SHARE_MAX = 0.01;

/** The share of shed requests, from 0 to 1. `samples` includes them. */
export function shedShareOf({ shed = 0, samples }: Pick<ClassReport, "shed" | "samples">): number {
  return samples === 0 ? 0 : shed / samples;
}

/** The counts of all classes together. */
export function shedIn(targets: readonly BenchTarget[]): { readonly shed: number; readonly samples: number } {
  const classes = targets.flatMap((target) => target.classes);
  return {
    shed: classes.reduce((sum, { shed = 0 }) => sum + shed, 0),
    samples: classes.reduce((sum, { samples }) => sum + samples, 0),
  };
}

export function isDistortedByShed(report: ClassReport): boolean {
  return shedShareOf(report) > SHED_SHARE_MAX;
}

/** Formats a share as a percentage, such as `0 %`, `0.0038 %`, or `12.5 %`. */
export function percentText(share: number): string {
  return `${Number((share * 100).toPrecision(share < 0.1 ? 2 : 3))} %`;
}
