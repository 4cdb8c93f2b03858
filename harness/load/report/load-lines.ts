/** The tables and sentences of a load that its formats share. */

import { limitOf } from "./load-limit.ts";
import type { Disruption, LoadFigures, LoadReport, LoadStep } from "./load-report.ts";
import { isDuring, isLate, latenciesApart } from "./load-steps.ts";
import { lateText } from "./load-texts.ts";
import { countText, percentText, rateText, timeText } from "./load-words.ts";

/** With more steps than this, the table shows only a selection. */
const STEPS_MAX = 12;
const FIGURES_HEAD = ["offered/s", "achieved/s", "requests/s", "p50", "p99", "errors", "shed"];

export function stepTable(report: LoadReport): readonly (readonly string[])[] {
  const { steps, held, load, total, violations } = report;
  const every = Math.ceil(steps.length / STEPS_MAX);
  const { broken, late } = limitOf(report);
  const harmAtMs = violations[0]?.atMs ?? -Infinity;
  const isShown = (step: LoadStep, index: number): boolean => {
    if (index === held || step === broken || step === late) return true;
    if (step.kind === "search") return isDuring(step, harmAtMs);
    return step.kind === "rate"
      ? index % every === 0 || index === steps.length - 1
      : step.kind !== "warm-up" && step.kind !== "recovery";
  };
  const heldText = (step: LoadStep): string => {
    if (load.mode === "connections" || step.kind === "faults") return "";
    return stepResultText(step, report);
  };
  return [
    ["", ...FIGURES_HEAD, ""],
    ...steps.filter(isShown).flatMap((step) => rowsOf(nameOf(step), step, heldText(step))),
    ...(load.mode === "stages" && steps.length > 1 ? rowsOf("total", total, "") : []),
  ];
}

/** Whether the service held the rate of a step. It is not blamed for a step in which the generator was late. */
export function stepResultText(step: LoadStep, report: LoadReport): string {
  if (isLate(step, report)) return `${step.isHeld ? "held, " : ""}${lateText(step)}`;
  if (step.isHeld) return "held";
  if (!step.keepsUp) return "did not keep up";
  if (step.missed === undefined) return "not held";
  // Says "missed" only for a threshold, and not for a default limit.
  const isThreshold = report.thresholds.some(({ text }) => text === step.missed);
  return isThreshold ? `missed ${step.missed}` : `not held (default limit: ${step.missed})`;
}

/** The figures of each operation in a mix, to which the thresholds apply. Empty if the load is not a mix. */
export function operationTable({ figures, load }: LoadReport): readonly (readonly string[])[] {
  const rows = Object.keys(load.shares ?? {}).flatMap((name) => {
    const own = figures.byOperation?.[name];
    return own === undefined ? [] : rowsOf(name, own, failedSetupsText(own));
  });
  return rows.length === 0 ? [] : [[load.isOfJourneys ? "route" : "operation", ...FIGURES_HEAD, ""], ...rows];
}

function failedSetupsText({ failedSetups = 0 }: LoadFigures): string {
  return failedSetups === 0 ? "" : `${countText(failedSetups)} failed in their setup`;
}

function nameOf({ kind, atMs, durationMs }: LoadStep): string {
  return kind === "rate"
    ? `${Math.round(atMs / 1000)} to ${Math.round((atMs + durationMs) / 1000)} s`
    : kind.replace("-", " ");
}

function rowsOf(name: string, figures: LoadFigures, remark: string): string[][] {
  const parts = latenciesApart(figures).map(({ label, requests, latencyMicros: { p50, p99 } }) => {
    const rate = rateText((figures.requestRate * requests) / figures.requests);
    return [`  ${label}`, "", "", rate, timeText(p50), timeText(p99), "", "", ""];
  });
  return [[name, ...cellsOf(figures), remark], ...parts];
}

function cellsOf({
  offeredRate,
  achievedRate,
  requestRate,
  latencyMicros,
  errors,
  shed,
  requests,
}: LoadFigures): string[] {
  return [
    ...[offeredRate, achievedRate, requestRate].map(rateText),
    ...(latencyMicros === null ? ["–", "–"] : [latencyMicros.p50, latencyMicros.p99].map(timeText)),
    ...[errors, shed].map((count) => percentText(count / Math.max(1, requests))),
  ];
}

export function disruptionText({ label, atMs, recovery, recoveryMs }: Disruption): string {
  const after = {
    recovered: `recovered after ${((recoveryMs ?? 0) / 1000).toFixed(1)} s`,
    "not-recovered": "did not recover",
    unknown: "recovery unknown, because the service was slow or failing before it, or the load ended first",
  };
  return `at ${Math.round(atMs / 1000)} s, ${label}: ${after[recovery]}`;
}

/** `waitedMs`: how long the command took. Default: the length of the traffic. */
export function summaryText({ total, judged, violations, load }: LoadReport, waitedMs?: number): string {
  const lost = Math.max(0, ...violations.map(({ harm, count }) => (harm === "lost" ? count : 0)));
  const isBlind = !judged.hasGroundTruth && judged.duplicated === 0;
  const parts = [
    `${countText(judged.operations)} ${load.isOfJourneys ? "journeys" : "operations"} checked`,
    isBlind ? "no effect watched" : `${countText(judged.duplicated)} duplicated`,
    ...(lost > 0 ? [`${countText(lost)} lost`] : []),
    `${countText(total.requests)} requests`,
    waitedMs === undefined ? `${Math.round(total.durationMs / 1000)} s of traffic` : `${Math.round(waitedMs / 1000)} s`,
  ];
  return parts.join(", ");
}

/**
 * Returns the shard's label, such as `1/2`, if this is the passing report of a single shard. Otherwise returns null.
 */
export function passingShard({ result, shard }: LoadReport): string | null {
  return result === "pass" && shard !== undefined ? `${shard.index}/${shard.count}` : null;
}
