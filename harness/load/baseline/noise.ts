/**
 * How far the machine's noise can move the figures of a load. Two loads run at different times, so more requests do
 * not average it out. The measure is how much a figure varies from one second of a load to the next.
 */
import { mapValues } from "../../core/map-values.ts";
import { isShare } from "../report/baseline-lines.ts";
import type { ComparedFigure, ComparedLoad } from "../report/load-baseline.ts";
import type { LoadReport } from "../report/load-report.ts";
import { percentText } from "../report/load-words.ts";
import { BUSY_SHARE } from "../report/measurement.ts";

/** Other processes that take this much more of the CPU than in the other load change the figures. */
const BUSIER_SHARE = 0.1;
/** A count varies by about its square root. This many of those are hardly ever exceeded. */
const DEVIATIONS = 3;

type Values = NonNullable<ComparedLoad["values"]>;

/** For each of `values`: how far the noise reaches below and above it, as shares of that value. */
export function spreadOf(report: LoadReport, values: Values): NonNullable<ComparedLoad["spread"]> {
  return mapValues(values, (value, figure) => {
    const range = [value, ...rangeOf(report, figure as ComparedFigure)];
    return value === 0 ? { low: 1, high: 1 } : { low: Math.min(...range) / value, high: Math.max(...range) / value };
  }) as NonNullable<ComparedLoad["spread"]>;
}

function rangeOf({ figures, timeline, steps, load }: LoadReport, figure: ComparedFigure): readonly number[] {
  if (isShare(figure)) {
    const [count, margin] = [figures[figure], DEVIATIONS * Math.sqrt(figures[figure])];
    return [Math.max(0, count - margin) / figures.requests, (count + margin) / figures.requests];
  }
  const slices = timeline
    .filter(({ atMs }) => atMs >= figures.atMs && atMs < figures.atMs + figures.durationMs)
    .flatMap(({ achievedRate, latencyMicros }) => (figure === "rate" ? achievedRate : (latencyMicros?.[figure] ?? [])))
    .sort((one, other) => one - other);
  const quartiles = [0.25, 0.75].flatMap((share) => slices[Math.floor(share * slices.length)] ?? []);
  if (figure !== "rate" || load.mode !== "search") return quartiles;
  // The highest rate lies somewhere below the next rate that the search has tried.
  const above = steps.filter(({ kind, offeredRate }) => kind === "search" && offeredRate > figures.offeredRate);
  return above.length === 0 ? quartiles : [...quartiles, Math.min(...above.map(({ offeredRate }) => offeredRate))];
}

/** The two values after the noise has moved them towards each other. They never pass each other. */
export function withoutNoise(
  figure: ComparedFigure,
  loads: { readonly before: ComparedLoad; readonly now: ComparedLoad },
  [before, now]: readonly [number, number],
): readonly [before: number, now: number] {
  const [ofBefore, ofNow] = now > before ? (["high", "low"] as const) : (["low", "high"] as const);
  const nearBefore = before * (loads.before.spread?.[figure][ofBefore] ?? 1);
  const nearNow = now * (loads.now.spread?.[figure][ofNow] ?? 1);
  return (nearNow - nearBefore) * (now - before) > 0 ? [nearBefore, nearNow] : [before, before];
}

/** Why other processes may have made this load worse than its baseline. Null if they have not. */
export function whySlowed(
  { otherWork: before = 0 }: ComparedLoad,
  { otherWork: now = 0 }: ComparedLoad,
): string | null {
  if (now < BUSY_SHARE && now - before < BUSIER_SHARE) return null;
  return `other processes used ${percentText(now)} of the CPU, which may explain that: repeat it on an idle machine`;
}

/** Why other processes may have made the baseline so slow that it is easy to meet. Null if they have not. */
export function whyEasy({ otherWork: before = 0 }: ComparedLoad, { otherWork: now = 0 }: ComparedLoad): string | null {
  if (before < BUSY_SHARE || before - now < BUSIER_SHARE) return null;
  return `other processes used ${percentText(before)} of the CPU during the baseline: repeat it on an idle machine`;
}
