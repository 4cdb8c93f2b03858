/**
 * `--threshold 'first-use.p99.difference < 5ms'`: a limit that the key layer must keep. It is met if the whole interval
 * of the figure is within the limit, and missed if the whole interval is beyond it. Otherwise the result is unknown.
 */

import { COSTS, type Cost } from "../../model/run/cost.ts";
import { QUANTILES, type Quantile } from "../report/measurement.ts";
import { microsIn, mistake, oneOf } from "../threshold-text.ts";
import { BENCH_CLASSES, type BenchClass } from "./report/bench-class.ts";
import {
  type BenchTarget,
  type ClassReport,
  type Estimate,
  SAMPLES_MIN,
  type ThresholdResult,
} from "./report/bench-report.ts";
import { isDistortedByShed, percentText, shedShareOf } from "./report/bench-shed.ts";

const KINDS = ["absolute", "difference", "ratio"] as const;
type Kind = (typeof KINDS)[number];
type Figure = Quantile | "max" | Cost | "shed";
const FIGURES: readonly Figure[] = [...QUANTILES, "max", ...COSTS, "shed"];

export interface Threshold {
  readonly text: string;
  readonly class: BenchClass;
  readonly figure: Figure;
  readonly kind: Kind;
  readonly isInclusive: boolean;
  /** Microseconds, a share from 0 to 1 for `shed`, or a number without a unit. */
  readonly limit: number;
}

const FORM =
  "<class>.<figure>[.absolute|.difference|.ratio] < <number>[unit], such as 'first-use.p99.difference < 5ms'";

/** Parses a threshold. For an unknown class or metric, throws a `usage` failure that lists the valid names. */
export function thresholdOf(text: string): Threshold {
  const [, name, sign, digits, unit = ""] =
    /^\s*([a-z0-9.-]+)\s*(<=?)\s*(\d+(?:\.\d+)?)\s*([a-zµ%]*)\s*$/i.exec(text) ?? [];
  if (name === undefined || digits === undefined) throw mistake(text, `expected ${FORM}`);
  const [className = "", ...rest] = name.split(".");
  const last = rest.at(-1) ?? "";
  const hasKind = (KINDS as readonly string[]).includes(last);
  const figureName = (hasKind ? rest.slice(0, -1) : rest).join(".");
  const known = { class: oneOf(text, "class", className, BENCH_CLASSES), figure: figureOf(text, figureName) };
  const kind = hasKind ? (last as Kind) : "absolute";
  if (known.figure === "max" && kind !== "absolute") {
    throw mistake(text, "expected max without a difference or ratio, because a single request has no interval");
  }
  if (known.figure === "shed") {
    if (kind !== "absolute") throw mistake(text, "expected shed without a difference or ratio");
    if (unit !== "%") throw mistake(text, `expected a percentage, such as '${known.class}.shed < 1%'`);
    return { text, ...known, kind, isInclusive: sign === "<=", limit: Number(`${digits}e-2`) };
  }
  const scale = scaleOf(text, known.figure, kind, unit);
  return { text, ...known, kind, isInclusive: sign === "<=", limit: Number(digits) * scale };
}

function figureOf(text: string, name: string): Figure {
  const isKind = /\.[a-z]+$/.test(name) && FIGURES.some((figure) => name.startsWith(`${figure}.`));
  if (isKind) oneOf(text, "comparison", name.slice(name.lastIndexOf(".") + 1), KINDS);
  return oneOf(text, "figure", name, FIGURES);
}

function scaleOf(text: string, figure: Figure, kind: Kind, unit: string): number {
  const isTime = !(COSTS as readonly string[]).includes(figure) && kind !== "ratio";
  if (!isTime) {
    if (unit === "") return 1;
    throw mistake(text, `found the unit ${unit}, expected a number without one`);
  }
  return microsIn(text, unit);
}

/**
 * `isLoadSound` says that the requests were sent on time. If not, latencies are unreliable, but exact costs still
 * count.
 */
export function judgeThreshold(threshold: Threshold, measured: BenchTarget, isLoadSound: boolean): ThresholdResult {
  const { text, figure, limit, isInclusive } = threshold;
  const { target } = measured;
  const estimated = estimateIn(threshold, measured);
  if ("reason" in estimated) return { text, target, result: "unknown", reason: estimated.reason };
  const found = estimated.estimate;
  const isBelow = (value: number): boolean => (isInclusive ? value <= limit : value < limit);
  const interval = `, 95 % interval ${inWords(threshold, found.low)} to ${inWords(threshold, found.high)},`;
  const value = `${inWords(threshold, found.value)}${found.low === found.high ? "" : interval}`;
  if (!isLoadSound && !isCost(figure)) {
    return { text, target, result: "unknown", reason: `${value}, but not under the load that was asked for` };
  }
  const result = isBelow(found.high) ? "met" : isBelow(found.low) ? "unknown" : "missed";
  const words = {
    met: "is within the limit",
    missed: "is beyond the limit",
    unknown: "contains the limit: it takes more requests to decide",
  };
  return { text, target, result, reason: `${value} ${words[result]}` };
}

/** `reason`: why there is no such figure. */
type Found = { readonly estimate: Estimate } | { readonly reason: string };

function estimateIn(threshold: Threshold, { classes, comparedWith }: BenchTarget): Found {
  const measured = classes.find((one) => one.class === threshold.class);
  if (measured === undefined) return { reason: `${threshold.class} is not measured` };
  // A difference or ratio needs a baseline. Otherwise the threshold would silently compare with replays instead.
  if (threshold.kind !== "absolute" && comparedWith !== "baseline") return { reason: NO_BASELINE };
  const { figure, kind } = threshold;
  const involved = classes.filter((one) => one === measured || (kind !== "absolute" && one.class === comparedWith));
  const shedding = isCost(figure) || figure === "shed" ? undefined : involved.find(isDistortedByShed);
  // Gives no estimate if many requests were shed, because fast refusals could let a slow service meet the limit.
  if (shedding !== undefined) {
    const share = percentText(shedShareOf(shedding));
    return {
      reason: `${share} of the ${shedding.class} requests were shed, which distorts the latencies: lower --rate`,
    };
  }
  return estimateOf(threshold, measured);
}

const NO_BASELINE =
  "differences and ratios compare with requests without keys, and the target file has none (baseline): use an absolute limit";

function estimateOf({ figure, kind }: Threshold, measured: ClassReport): Found {
  if (measured.left !== null) return { reason: `${measured.class}: ${measured.left}` };
  if (isCost(figure)) return costOf(figure, kind, measured);
  if (measured.samples === 0) return { reason: `${measured.class} has no samples` };
  if (figure === "shed") return exact(shedShareOf(measured));
  if (figure === "max") {
    const value = measured.maxMicros;
    return value === null ? { reason: `${measured.class} has no samples` } : exact(value);
  }
  const found = measured.figures.find(({ quantile }) => quantile === figure);
  if (found === undefined) {
    return { reason: `${figure} takes ${SAMPLES_MIN[figure]} samples, found ${measured.samples}` };
  }
  const estimate = found[kind];
  return estimate === null
    ? { reason: `${measured.class} has nothing to be compared with at ${figure}` }
    : { estimate };
}

function isCost(figure: Figure): figure is Cost {
  return (COSTS as readonly string[]).includes(figure);
}

function costOf(cost: Cost, kind: Kind, { class: name, costs, costsOfReference }: ClassReport): Found {
  const value = costs?.[cost];
  if (value === undefined) return { reason: `${cost} of ${name} were not measured` };
  if (kind === "absolute") return exact(value);
  const base = costsOfReference?.[cost];
  if (base === undefined) {
    return { reason: `${name} has nothing to be compared with: ${cost} of a baseline were not measured` };
  }
  if (kind === "ratio" && base === 0) return { reason: `${cost} of the baseline are 0, so there is no ratio` };
  return exact(kind === "difference" ? value - base : value / base);
}

function exact(value: number): Found {
  return { estimate: { value, low: value, high: value } };
}

function inWords({ figure, kind }: Threshold, value: number): string {
  if (figure === "shed") return percentText(value);
  if (isCost(figure) || kind === "ratio") return String(Math.round(value * 1000) / 1000);
  return `${(value / 1000).toFixed(3)} ms`;
}
