/** Selects the data points for the time charts of a load. */

import type { Point } from "../charts/chart.tsx";
import { endOf, pointsOf } from "../charts/chart-slices.tsx";
import type { LoadFigures, LoadPoint, LoadReport, LoadStep } from "../load-report.ts";

/** Leaves out a last point that is much shorter than the others, because its rates are noise. */
export function wholePoints({ timeline }: LoadReport): readonly LoadPoint[] {
  const fullMs = timeline[0]?.durationMs ?? 0;
  return timeline.filter(({ durationMs }) => durationMs >= fullMs / 2);
}

/** Whether the load has enough data for a chart over time, which needs at least two points. */
export function hasCourse(report: LoadReport): boolean {
  return wholePoints(report).length > 1;
}

function pointsIn(step: LoadStep, report: LoadReport): readonly LoadPoint[] {
  return wholePoints(report).filter((point) => step.atMs <= point.atMs && endOf([point]) <= endOf([step]));
}

/** A closed-loop step with fewer timeline points is drawn as one horizontal line. */
const STEP_POINTS_MIN = 6;

/**
 * Splits the timeline into segments, each drawn as one unbroken line. Otherwise the pauses between steps would look
 * like drops. Each rate that a search tries is one horizontal line, and each step of a closed loop is one segment.
 */
export function segmentsOf(report: LoadReport): readonly (readonly LoadFigures[])[] {
  const { load, steps } = report;
  if (load.mode === "connections") {
    return steps.map((step) => {
      const points = pointsIn(step, report);
      return points.length < STEP_POINTS_MIN ? [step] : points;
    });
  }
  const trials = steps.filter(({ kind }) => kind === "search" || kind === "confirm");
  if (trials.length === 0) return [wholePoints(report)];
  const afterMs = steps.find((step) => step.kind !== "warm-up" && !trials.includes(step))?.atMs ?? Infinity;
  return [...trials.map((trial) => [trial]), wholePoints(report).filter(({ atMs }) => atMs >= afterMs)];
}

export function linePoints(report: LoadReport, read: (figures: LoadFigures) => number | null): Point[] {
  return segmentsOf(report).flatMap((segment): Point[] => [...pointsOf(segment, read), [endOf(segment), null]]);
}

export function hasViolation({ atMs, durationMs }: LoadFigures, { timeline }: LoadReport): boolean {
  return timeline.some((point) => {
    const middle = point.atMs + point.durationMs / 2;
    return point.violations > 0 && middle >= atMs && middle < atMs + durationMs;
  });
}
