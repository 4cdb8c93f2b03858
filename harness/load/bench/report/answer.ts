/** The summary at the top of every bench report. It states the cost of a key only if the measurement is reliable. */

import { counted } from "../../../report/reporters/counted.ts";
import { durationText } from "../../report/charts/chart-axis.ts";
import { countOf, rateText } from "../../report/load-words.ts";
import type { BenchClass } from "./bench-class.ts";
import type { BenchReport, BenchTarget } from "./bench-report.ts";
import { isDistortedByShed, percentText, shedIn, shedShareOf } from "./bench-shed.ts";
import { firstOfEach } from "./bench-words.ts";
import { containsZero, type KeyCost, keyCostOf, medianOf } from "./key-cost.ts";

const LIST = new Intl.ListFormat("en");
const LOWER_BOUND = "The added time is a lower bound: it leaves out the work inside the process.";

/** Returns sentences, of which the first is the headline. */
export function answerOf(report: BenchReport): readonly [string, ...string[]] {
  const trouble = troubleOf(report);
  const figures = trouble === null ? figuresOfEach(report.targets) : ([`${trouble}.`] as const);
  const [headline, ...others] =
    report.against && report.result !== "fail" ? [againstText(report.against), ...figures] : figures;
  return [headline, ...(report.result === "fail" ? [] : (report.caveats ?? [])), ...others];
}

function againstText({ ref, result }: NonNullable<BenchReport["against"]>): string {
  return {
    met: `The cost of a key is within its limits, compared with ${ref}.`,
    missed: `A key costs more than on ${ref}.`,
    unknown: `It is not decided whether a key costs more than on ${ref}.`,
    none: `No route had a key on ${ref}, so the cost is only reported.`,
  }[result];
}

/** Names each target, because a range would not say which one is better. */
function figuresOfEach(all: readonly BenchTarget[]): readonly [string, ...string[]] {
  const targets = firstOfEach(all).map(({ target }) => ({
    target,
    costs: all.flatMap((one) => (one.target === target && keyCostOf(one)) || []),
  }));
  if (targets.length < 2) return figuresOf(all);
  const added = targets.map(
    ({ target, costs }) => `${costs.length === 0 ? "an unknown time" : addedTime(costs)} in ${target}`,
  );
  return [
    `A new key adds ${LIST.format(added)}.`,
    ...targets.flatMap(({ target, costs }) => (costs.length === 0 ? [] : `In ${target}, it adds ${addedText(costs)}.`)),
    ...(targets.some(({ costs }) => costs.some(({ isLowerBound }) => isLowerBound)) ? [LOWER_BOUND] : []),
  ];
}

/** Summarises the measurements of one target in sentences. With several routes, each value is a range. */
export function figuresOf(targets: readonly BenchTarget[]): readonly [string, ...string[]] {
  const costs = targets.flatMap((target) => keyCostOf(target) ?? []);
  const medians = (name: BenchClass) => targets.flatMap((target) => medianOf(target, name)?.absolute.value ?? []);
  const [firstUses, replays] = [medians("first-use"), medians("replay")];
  if (firstUses.length === 0) return ["No first request was measured."];
  const among =
    costs.length < targets.length ? `${costs.length} of ${targets.length} routes` : counted(costs.length, "route");
  return [
    costs.length === 0
      ? `A request with a new key takes ${timeRange(firstUses)}.`
      : `${targets.length > 1 ? `On ${among}, a` : "A"} new key adds ${addedText(costs)}.`,
    ...(replays.length === 0 ? [] : [`A replay takes ${timeRange(replays)}.`]),
    ...capacityOf(targets),
    ...(costs.some(({ isLowerBound }) => isLowerBound) ? [LOWER_BOUND] : []),
    ...(costs.length === 0 ? ["Without a baseline or statements that serve the key, its cost is unknown."] : []),
  ];
}

export function microsText(micros: number): string {
  return durationText(Math.abs(micros) / 1000);
}

function addedText(costs: readonly KeyCost[]): string {
  const count = (name: "statements" | "commits", noun: string): readonly string[] => {
    const values = costs.flatMap((one) => one[name] ?? []);
    if (values.length === 0) return [];
    if (values.every((value) => value === 0)) return [`no ${noun}`];
    return [`${range(values, countOf)} ${values.every((value) => value === 1) ? noun : `${noun}s`}`];
  };
  const shares = costs.map((one) => (containsZero(one.time) ? 0 : Math.round(one.share * 100)));
  const bounds = timeRange(costs.flatMap(({ time: { low, high } }) => [low, high]));
  const interval = `95 % ${costs.length > 1 ? "intervals span" : "interval"} ${bounds}`;
  const share = costs.every(({ time }) => containsZero(time)) ? "" : `${range(shares, countOf)} %; `;
  const time = `${addedTime(costs)} (${share}${interval})`;
  return LIST.format([time, ...count("statements", "statement"), ...count("commits", "commit")]);
}

function addedTime(costs: readonly KeyCost[]): string {
  const times = costs.map(({ time }) => (containsZero(time) ? 0 : time.value));
  if (times.every((value) => value === 0)) return "no measurable time";
  return `${costs.some(({ isLowerBound }) => isLowerBound) ? "at least " : ""}${timeRange(times)}`;
}

function capacityOf(targets: readonly BenchTarget[]): readonly string[] {
  const all = targets.flatMap(({ capacity }) => capacity ?? []);
  if (all.length === 0) return [];
  const bare = all.flatMap(({ withoutKeys }) => withoutKeys ?? []);
  const least = all.some(({ isSaturated }) => isSaturated) ? "" : "at least ";
  const withKeys = range(
    all.map((one) => one.withKeys),
    capacityText,
  );
  const without = bare.length === all.length ? `, and ${range(bare, capacityText)} without keys` : "";
  return [`Capacity is ${least}${withKeys} requests a second${without}.`];
}

/** Rounds to two significant digits, because the measurement is short. */
export function capacityText(rate: number): string {
  return countOf(Number(rate.toPrecision(2)));
}

export function timeRange(micros: readonly number[]): string {
  const text = (value: number): string => countOf(Number((value / 1000).toPrecision(Math.abs(value) < 1e4 ? 2 : 3)));
  return `${range(micros, text)} ms`;
}

function range(values: readonly number[], textOf: (value: number) => string): string {
  return [...new Set([textOf(Math.min(...values)), textOf(Math.max(...values))])].join(" to ");
}

function troubleOf(report: BenchReport): string | null {
  const { result, targets, generator, load, thresholds } = report;
  const broken = targets.find(({ violations }) => result === "fail" && violations.length > 0);
  if (broken !== undefined) return violationHeadline(broken, new Set(targets.map(({ target }) => target)).size > 1);
  if (generator.isLate ?? generator.lateMicros.p99 > generator.lateMicrosMax) {
    return `Inconclusive: the load generator fell behind at ${rateText(load.rate)} requests/s`;
  }
  if (targets.some(({ classes }) => classes.some(isDistortedByShed))) {
    return `${percentText(shedShareOf(shedIn(targets)))} of the requests were shed at ${rateText(load.rate)} requests/s`;
  }
  // The measurements count as unreliable only if the report has reasons other than unmet thresholds.
  const thresholdReasons = thresholds.filter((one) => one.result !== "met").length;
  const isUnsound = result !== "pass" && report.reasons.length > thresholdReasons;
  return isUnsound ? "Inconclusive: this run did not measure the cost of a key reliably" : null;
}

function violationHeadline({ target, violations }: BenchTarget, isOneOfMany: boolean): string {
  const violationsOf = (id: string): number => violations.find(({ invariant }) => invariant === id)?.count ?? 0;
  const [twice, lost] = [violationsOf("at-most-one-effect"), violationsOf("acknowledged-effect-exists")];
  const where = isOneOfMany ? ` in ${target}` : "";
  if (twice > 0) return `${counted(twice, "operation")} took effect more than once${where}`;
  if (lost > 0) return `${counted(lost, "confirmed operation")} had no effect${where}`;
  return `${counted(violations.length, "promise was", "promises were")} broken under load${where}`;
}
