/** The tables and notes about the classes of requests of one target. All report formats share them. */

import { COSTS, type Cost } from "../../../model/run/cost.ts";
import { type Table, tableOf } from "../../../report/reporters/table.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import { QUANTILES, type Quantile } from "../../report/measurement.ts";
import type { BenchTarget, ClassReport } from "./bench-report.ts";
import { absoluteText, asideText, costText, measuredIn, millis } from "./bench-words.ts";

export const LATENCY_HEAD = ["class", "samples", ...QUANTILES, "max"];

export function latencyRow(one: ClassReport): string[] {
  const max = one.maxMicros === null ? NOTHING : millis(one.maxMicros);
  return [one.class, countOf(one.samples), ...quantileCells(one, absoluteText), max];
}

export function quantileCells(one: ClassReport, textOf: (one: ClassReport, quantile: Quantile) => string): string[] {
  return QUANTILES.map((quantile) => textOf(one, quantile));
}

export function hasDifference({ figures }: ClassReport): boolean {
  return figures.some(({ difference }) => difference !== null);
}

export function asideNotes({ classes }: BenchTarget): string[] {
  return measuredIn(classes).flatMap((one) => (asideText(one) === "" ? [] : `${one.class}: ${asideText(one)}`));
}

export function unmeasuredNotes({ classes }: BenchTarget): string[] {
  return classes.flatMap(({ class: name, left }) =>
    left === null || name === "again" ? [] : `${name} is not measured: ${left}`,
  );
}

export function againNotes({ againHoldsZero }: BenchTarget): string[] {
  if (againHoldsZero === null) return [];
  return againHoldsZero
    ? ["A/A: two sets of equal requests showed no difference at p50, as they should"]
    : ["A/A: two sets of equal requests showed a difference at p50, so the measurement is noisy"];
}

const COST_NAMES: Readonly<Record<Cost, string>> = {
  statements: "statements",
  "round-trips": "round trips",
  commits: "commits",
  "wal-bytes": "WAL bytes",
  "row-bytes": "row bytes",
  "index-bytes": "index bytes",
  "dead-rows": "dead rows left",
  "redis-commands": "Redis commands",
};

/**
 * The classes whose costs were measured. Without a baseline, no difference is shown, because a difference to a replay
 * would look like the cost of a key.
 */
export function costTable({ classes, comparedWith }: BenchTarget): Table {
  const counted = measuredIn(classes)
    .filter(({ costs }) => costs !== null)
    .map((one) => (comparedWith === "baseline" ? one : { ...one, costsOfReference: null }));
  // Show only the costs that were measured for at least one class, because a target may lack some stores.
  const shown = COSTS.filter((cost) => counted.some(({ costs }) => costs?.[cost] !== undefined));
  const rows = counted.map((one) => [one.class, ...shown.map((cost) => costText(one, cost))]);
  return tableOf(["class", ...shown.map((cost) => COST_NAMES[cost])], rows);
}

export function countedText({ comparedWith }: BenchTarget): string {
  return `counted at the service's databases${comparedWith === "baseline" ? " (in brackets: the difference to baseline)" : ""}`;
}
