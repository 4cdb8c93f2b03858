/** The parts of a load that the charts over time draw. */
import type { LoadFigures, LoadPoint, LoadReport, LoadStep } from "../../load-report.ts";
import type { Point } from "./chart.tsx";
import { pointsOf } from "./chart-slices.tsx";

/** Leaves out a last point that is much shorter than the others, because its rates are noise. */
export function wholePoints({ timeline }: LoadReport): readonly LoadPoint[] {
  const fullMs = timeline[0]?.durationMs ?? 0;
  return timeline.filter(({ durationMs }) => durationMs >= fullMs / 2);
}

/**
 * A search pauses between its trials, so its timeline is a row of spikes. Each trial is therefore one level, and only
 * the time after the search is drawn point by point.
 */
export function slicesOf(report: LoadReport): { trials: readonly LoadStep[]; points: readonly LoadPoint[] } {
  const trials = report.steps.filter(({ kind }) => kind === "search" || kind === "confirm");
  if (trials.length === 0) return { trials, points: wholePoints(report) };
  const afterMs = report.steps.find((step) => step.kind !== "warm-up" && !trials.includes(step))?.atMs ?? Infinity;
  return { trials, points: wholePoints(report).filter(({ atMs }) => atMs >= afterMs) };
}

export function linePoints(report: LoadReport, read: (figures: LoadFigures) => number | null): Point[] {
  const { trials, points } = slicesOf(report);
  const levels = trials.flatMap((trial): Point[] => [...pointsOf([trial], read), [trial.atMs, null]]);
  return [...levels, ...pointsOf(points, read)];
}

export function hasViolation({ atMs, durationMs }: LoadFigures, { timeline }: LoadReport): boolean {
  return timeline.some((point) => {
    const middle = point.atMs + point.durationMs / 2;
    return point.violations > 0 && middle >= atMs && middle < atMs + durationMs;
  });
}
