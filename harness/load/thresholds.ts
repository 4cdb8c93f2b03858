/** `--threshold 'p99 < 250ms'`: a limit that the service must keep under load. */

import type { Micros } from "../model/target/operation.ts";
import type { MeasuredStep } from "./figures/step-tally.ts";
import { isShare } from "./report/baseline-lines.ts";
import type { Disruption, LoadFigures, LoadReport } from "./report/load-report.ts";
import { percentText, rateText, timeText } from "./report/load-words.ts";
import { QUANTILES } from "./report/measurement.ts";
import { microsIn, mistake, oneOf } from "./threshold-text.ts";

const LATENCIES = [...QUANTILES, "max"] as const;
const FIGURES = [...LATENCIES, "errors", "shed", "rate", "recovery"] as const;
type Figure = (typeof FIGURES)[number];

export interface LoadThreshold {
  readonly text: string;
  readonly figure: Figure;
  /** If set, the threshold applies only to this operation of a mix. */
  readonly operation?: string;
  readonly isInclusive: boolean;
  /** Microseconds, a share of the requests, or operations per second. */
  readonly limit: number;
}

const FORM =
  "a limit such as 'p99 < 250ms', 'errors < 1%', 'shed < 5%', 'rate > 500', 'recovery < 10s', or 'order: p99 < 250ms'";

/** Parses a threshold. For an unknown metric, throws a `usage` failure that lists the valid names. */
export function loadThresholdOf(text: string): LoadThreshold {
  const { operation, rest } = scopeOf(text);
  const [, name, sign = "", digits, unit = ""] =
    /^\s*([a-z0-9.()]+)\s*([<>]=?)\s*(\d+(?:\.\d+)?)\s*([a-zµ%/]*)\s*$/i.exec(rest) ?? [];
  if (name === undefined || digits === undefined) throw mistake(text, `expected ${FORM}`);
  // Also accepts `p(99)`, as k6 writes it.
  const figure = oneOf(text, "figure", name.toLowerCase().replace(/[()]/g, ""), FIGURES);
  const expected = figure === "rate" ? ">" : "<";
  if (!sign.startsWith(expected)) throw mistake(text, `found ${sign}, expected ${expected} for ${figure}`);
  if (operation !== undefined && figure === "recovery")
    throw mistake(text, `found the operation ${operation}, expected none: the service recovers as a whole`);
  const limit = Number(digits) * scaleOf(text, figure, unit);
  return { text, figure, ...(operation !== undefined && { operation }), isInclusive: sign.endsWith("="), limit };
}

/** Splits a threshold such as `order: p99 < 1s` into its operation or route, and the remaining text. */
export function scopeOf(text: string): { readonly operation: string | undefined; readonly rest: string } {
  const [, method, path, limit = ""] = /^\s*([a-z]+)\s+(\/.*?)\s*:([^:]*)$/i.exec(text) ?? [];
  if (method && path)
    return { operation: `${method.toUpperCase()} ${path.replace(/(?<=\/)(:\w+|\{\w+\})/g, ":id")}`, rest: limit };
  // Also accepts `{operation:order}` after the figure, as k6 writes it.
  const [scope = "", before, after] = /^\s*([\w-]+)\s*:|\{\s*(?:\w+\s*:\s*)?([\w-]+)\s*\}/.exec(text) ?? [];
  return { operation: before ?? after, rest: text.replace(scope, "") };
}

/** Throws a `usage` failure if a threshold names an operation that the load does not send. */
export function checkOperationsOf(
  thresholds: readonly Pick<LoadThreshold, "text" | "operation">[],
  sent: readonly string[],
): void {
  for (const { text, operation } of thresholds) if (operation !== undefined) oneOf(text, "operation", operation, sent);
}

function scaleOf(text: string, figure: Figure, unit: string): number {
  const found = unit === "" ? "no unit" : `the unit ${unit}`;
  if (figure === "rate") {
    if (unit === "" || unit === "/s") return 1;
    throw mistake(text, `found ${found}, expected operations per second, such as 'rate > 500'`);
  }
  if (!isShare(figure)) return microsIn(text, unit);
  if (unit === "%") return 1 / 100;
  throw mistake(text, `found ${found}, expected a share of the requests, such as '${figure} < 1%'`);
}

const USUAL_LATENCY = loadThresholdOf("p99 < 1s");
const USUAL_ERRORS = loadThresholdOf("errors < 1%");

/** The limits that a rate must meet to count as held: the given ones, plus defaults for latency and errors. */
export function withUsualLimits(thresholds: readonly LoadThreshold[]): readonly LoadThreshold[] {
  const ofAll = thresholds.filter(({ operation }) => operation === undefined);
  return [
    ...thresholds,
    ...(ofAll.some(({ figure }) => isLatency(figure)) ? [] : [USUAL_LATENCY]),
    ...(ofAll.some(({ figure }) => figure === "errors") ? [] : [usualErrors(ofAll)]),
  ];
}

/** Shed requests count as errors, so a limit for them raises the default error limit. */
function usualErrors(thresholds: readonly LoadThreshold[]): LoadThreshold {
  const shed = thresholds.find(({ figure }) => figure === "shed");
  if (shed === undefined) return USUAL_ERRORS;
  return loadThresholdOf(`errors < ${Number(((shed.limit + USUAL_ERRORS.limit) * 100).toFixed(6))}%`);
}

/** The latency above which a single request shows that the service is not healthy. */
export function latencyLimitOf(thresholds: readonly LoadThreshold[]): Micros {
  const limits = withUsualLimits(thresholds).filter(({ figure }) => isLatency(figure));
  // Uses ten times a limit for p50 or p90, because many requests of a healthy service may exceed it.
  return Math.max(...limits.map(({ figure, limit }) => (figure === "p50" || figure === "p90" ? 10 * limit : limit)));
}

export function isHeld(step: MeasuredStep, thresholds: readonly LoadThreshold[]): boolean {
  if (!step.keepsUp || step.notStarted > 0 || step.completed === 0) return false;
  return missedLimit(step, thresholds) === undefined;
}

export function missedLimit(step: MeasuredStep, thresholds: readonly LoadThreshold[]): string | undefined {
  return withUsualLimits(thresholds).find((threshold) => {
    const value = threshold.figure === "rate" ? null : figureIn(step, [], threshold);
    return value !== null && !isKept(threshold, value);
  })?.text;
}

/** `untrusted`: why the figures cannot be trusted, or null. */
export function judgeLoadThreshold(
  threshold: LoadThreshold,
  figures: LoadFigures,
  disruptions: readonly Disruption[],
  untrusted: string | null,
): LoadReport["thresholds"][number] {
  const { text, figure } = threshold;
  const value = figureIn(figures, disruptions, threshold);
  if (value === null) {
    const reason = figure === "recovery" ? "no recovery was measured: add --faults" : "no request was sent";
    return { text, result: "unknown", reason };
  }
  const found = value === Infinity ? "the service did not recover" : `measured ${inWords(figure, value)}`;
  if (untrusted !== null) return { text, result: "unknown", reason: `${found}, but ${untrusted}` };
  return { text, result: isKept(threshold, value) ? "met" : "missed", reason: found };
}

function isKept({ figure, limit, isInclusive }: LoadThreshold, value: number): boolean {
  return value === limit ? isInclusive : value > limit === (figure === "rate");
}

function figureIn(
  all: LoadFigures,
  disruptions: readonly Disruption[],
  { figure, operation }: LoadThreshold,
): number | null {
  if (figure === "recovery") {
    const times = disruptions.filter(({ recovery }) => recovery !== "unknown").map((one) => one.recoveryMs ?? Infinity);
    return times.length === 0 ? null : Math.max(...times) * 1000;
  }
  const figures = operation === undefined || all.byOperation === undefined ? all : all.byOperation[operation];
  if (figures === undefined || figures.latencyMicros === null) return null;
  if (figure === "rate") return figures.achievedRate;
  return isShare(figure) ? figures[figure] / figures.requests : figures.latencyMicros[figure];
}

function inWords(figure: Figure, value: number): string {
  if (figure === "rate") return `${rateText(value)} operations/s`;
  return isShare(figure) ? percentText(value) : timeText(value);
}

function isLatency(figure: Figure): boolean {
  return (LATENCIES as readonly string[]).includes(figure);
}
