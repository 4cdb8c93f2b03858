/** Results of a bench in words, the same in the terminal, in Markdown, and in HTML. */

import type { Cost } from "../../../model/run/cost.ts";
import { counted } from "../../../report/reporters/counted.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import type { Quantile } from "../../report/measurement.ts";
import { spentTexts } from "../../report/spent-words.ts";
import { type BenchReport, type BenchTarget, type ClassReport, statusesText } from "./bench-report.ts";
import { isDistortedByShed, percentText, SHED_STATUSES, shedIn, shedShareOf } from "./bench-shed.ts";
import { tailAdvice } from "./tail-advice.ts";

export function millis(micros: number): string {
  const value = micros / 1000;
  return value.toFixed(Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2);
}

export function signed(micros: number): string {
  return `${micros < 0 ? "−" : "+"}${millis(Math.abs(micros))}`;
}

export function absoluteText(report: ClassReport, quantile: Quantile): string {
  const found = report.figures.find((one) => one.quantile === quantile);
  return found === undefined ? NOTHING : millis(found.absolute.value);
}

export function differenceText(report: ClassReport, quantile: Quantile): string {
  const found = report.figures.find((one) => one.quantile === quantile)?.difference;
  return found ? `${signed(found.value)} [${signed(found.low)}, ${signed(found.high)}]` : NOTHING;
}

export function ratioText(report: ClassReport, quantile: Quantile): string {
  const found = report.figures.find((one) => one.quantile === quantile)?.ratio;
  return found ? `×${found.value.toFixed(2)} [${found.low.toFixed(2)}, ${found.high.toFixed(2)}]` : NOTHING;
}

/** The cost of one request, and in brackets the difference to the class that it is compared with. */
export function costText({ costs, costsOfReference }: ClassReport, cost: Cost): string {
  const value = costs?.[cost];
  if (value === undefined) return NOTHING;
  const base = costsOfReference?.[cost];
  const text = (number: number): string => countOf(Math.round(number * 100) / 100);
  if (base === undefined) return text(value);
  const more = value - base;
  return `${text(value)} (${more < 0 ? "−" : "+"}${text(Math.abs(more))})`;
}

/** Describes the requests of a class that were shed, got an unexpected response or none, or were not sent. */
export function asideText(report: ClassReport): string {
  const { unmeasured, impossible, shed = 0, timedOut = 0 } = report;
  const refusals = report.strayedAs.filter(({ status }) => shed > 0 && SHED_STATUSES.includes(status));
  const others = report.strayedAs.filter((one) => !refusals.includes(one));
  const strayed = report.strayed - (shed - timedOut);
  const unanswered = report.unanswered - timedOut;
  const kinds = [
    ...refusals.map(({ status, count }) => `${countOf(count)} got ${status}`),
    ...(timedOut > 0 ? [`${countOf(timedOut)} timed out`] : []),
  ];
  return [
    ...(shed > 0 ? [`${percentText(shedShareOf(report))} shed (${kinds.join(", ")})`] : []),
    ...(report.throttled ? [`${countOf(report.throttled)} throttled and not timed`] : []),
    ...(strayed > 0 ? [`${countOf(strayed)} got an unexpected response${statusesText(others)}`] : []),
    ...(unmeasured > 0 ? [`${countOf(unmeasured)} of them not measured because the key was free`] : []),
    ...(unanswered > 0 ? [`${countOf(unanswered)} got no response`] : []),
    ...(impossible > 0 ? [`${countOf(impossible)} not sent because no key was ready`] : []),
  ].join(", ");
}

export function rateText({ load, targets }: BenchReport): string {
  const seconds = `${Number((load.durationMs / 1000).toFixed(1))} s`;
  return hasRoutes(targets)
    ? `one route after another, at up to ${load.rate} requests per second, for ${seconds} in all`
    : `${load.rate} requests per second for ${seconds}`;
}

export function loadText(report: BenchReport): string {
  return `${rateText(report)}, ${report.load.pace} gaps, ${report.load.blocks} blocks, seed ${report.seed}`;
}

/**
 * Whether several routes of a target were measured. Each route is then an entry with the name and verdict of that
 * target.
 */
export function hasRoutes(targets: readonly BenchTarget[]): boolean {
  return firstOfEach(targets).length < targets.length;
}

/** Keeps the first entry of each target. A target has several entries if several of its routes were measured. */
export function firstOfEach(targets: readonly BenchTarget[]): BenchTarget[] {
  return targets.filter((one, at) => targets.findIndex(({ target }) => target === one.target) === at);
}

export function targetsText(targets: readonly BenchTarget[]): string {
  return [...new Set(targets.map(({ target }) => target))].join(", ");
}

/** A name that distinguishes this entry from the others. */
export function nameOf({ target, operation }: BenchTarget, all: readonly BenchTarget[]): string {
  if (!hasRoutes(all)) return target;
  return firstOfEach(all).length === 1 ? operation : `${target}: ${operation}`;
}

/** Gives each entry a unique `target` name, because plots and titles show only that field. */
export function withOwnNames(report: BenchReport): BenchReport {
  return { ...report, targets: report.targets.map((one) => ({ ...one, target: nameOf(one, report.targets) })) };
}

export function generatorText({ generator: { started, lateMicros, mostInFlight } }: BenchReport): string {
  return `${countOf(started)} timed requests, started late by ${millis(lateMicros.p50)} ms (p50), ${millis(lateMicros.p99)} ms (p99), ${millis(lateMicros.max)} ms (max); at most ${countOf(mostInFlight)} in flight`;
}

export function measuredIn(classes: readonly ClassReport[]): readonly ClassReport[] {
  return classes.filter(({ left }) => left === null);
}

export function heldRulesOf({ target, rules, verdict }: BenchTarget): string[] {
  return rules !== undefined && verdict === "pass" ? [`${counted(rules.length, "rule")} of ${target} held`] : [];
}

/** The notes beside the result. A brief list has only those that limit the figures or the verdict. */
export function notesOf(report: BenchReport, isBrief = false): string[] {
  const { targets, generator } = report;
  const { lateMicros, lateMicrosMax, isLate } = generator;
  return [
    ...(report.against?.notes ?? []),
    ...new Set(targets.flatMap((target) => unseenAt(target, nameOf(target, targets)))),
    ...new Set(isBrief ? [] : targets.flatMap(unsentAt)),
    ...targets.flatMap(({ notes = [], spent }) => [...notes, ...(spent ? spentTexts(spent, "bench.json") : [])]),
    ...tailAdvice(report),
    ...(isLate === false && lateMicros.p99 > lateMicrosMax
      ? [
          `1 % of the requests started more than ${millis(lateMicros.p99)} ms late, so p99 and max may be that much too high`,
        ]
      : []),
  ];
}

function unseenAt(measured: BenchTarget, name: string): string[] {
  const { booksNote, capacityNote, classes } = measured;
  const shed = percentText(shedShareOf(shedIn([measured])));
  return [
    ...(classes.some(isDistortedByShed)
      ? [`${name} shed ${shed} of the requests, so its latencies include refusals or timeouts: lower --rate`]
      : []),
    ...(capacityNote ? [`the capacity of ${name} is unknown: ${capacityNote}`] : []),
    ...(booksNote === null ? [] : [booksNote]),
  ];
}

function unsentAt({ target, classes }: BenchTarget): string[] {
  return measuredIn(classes).some((one) => one.class === "conflict")
    ? []
    : [`${target} was sent no duplicate while its key was in flight: use \`idemproof run\` to test that`];
}
