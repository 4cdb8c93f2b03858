/** What follows the headline in every format: where the service broke, and how far the figures can be trusted. */
import { counted } from "../../report/reporters/counted.ts";
import { clockText, largest } from "./charts/chart-axis.ts";
import { limitOf } from "./load-limit.ts";
import type { LoadReport, LoadStep } from "./load-report.ts";
import { isLate, nounOf } from "./load-steps.ts";
import { latencyText, lateText, perSecond, shareText } from "./load-texts.ts";
import { percentText, rateText } from "./load-words.ts";
import { BUSY_SHARE } from "./measurement.ts";

export function answerOf(report: LoadReport): readonly string[] {
  return [
    report.ending === "interrupted" ? `Interrupted after ${clockText(report.total.durationMs)}.` : null,
    report.load.mode === "connections" ? peakText(report) : limitText(report),
    overloadText(report),
    busyText(report),
  ].filter((text) => text !== null);
}

function peakText({ peak, load }: LoadReport): string {
  const connections = counted(load.connections ?? 0, load.isOfJourneys ? "user" : "connection");
  return peak === null || peak.withoutKeys === 0
    ? `A closed loop over ${connections} waits for each response, so it does not overload the service.`
    : `With keys, the service reached ${percentText(peak.withKeys / peak.withoutKeys)} of its ${rateText(peak.withoutKeys)} operations/s without keys.`;
}

function limitText(report: LoadReport): string | null {
  const { held, broken, late } = limitOf(report);
  if (broken !== null) {
    const briefly = largest(
      report.steps.filter(({ kind, isHeld }) => kind === "search" && isHeld).map((step) => step.offeredRate),
    );
    const trials = briefly > broken.offeredRate * 1.05 ? ` Short trials held up to ${perSecond(briefly)}.` : "";
    const rate = `${rateText(broken.offeredRate)} ${nounOf(report.load)}s/s`;
    return `It ${held === null ? "did not hold" : "broke at"} ${rate}: ${symptomsOf(broken)}.${trials}`;
  }
  if (late !== null)
    return `The load generator fell behind at ${perSecond(late.offeredRate)}. The figures are not reliable.`;
  if (report.generatorFailure !== null) return null;
  const faults = report.disruptions.filter(({ id }) => id !== "overload").length;
  if (held === null && faults === 0) return null;
  if (held === null)
    return `These figures include ${counted(faults, "injected fault")}, so they do not show the limit of the service.`;
  // Suggests no search for shards, which cannot search, or after a violation, which should be fixed first.
  const isSharded = report.shard !== undefined || report.shards !== undefined;
  if (report.load.mode === "search" || report.ending !== "done" || isSharded || report.violations.length > 0)
    return "No higher rate was measured, so the limit may be higher.";
  return `No higher rate was measured. To find the limit, run without --${report.load.mode}.`;
}

function overloadText(report: LoadReport): string | null {
  const step = report.steps.find(({ kind, requests }) => kind === "overload" && requests > 0);
  if (step === undefined || step === limitOf(report).broken) return null;
  const doubt = isLate(step, report) ? ` The figures of the overload are not reliable (${lateText(step)}).` : "";
  return `In the overload at ${perSecond(step.offeredRate)}, ${symptomsOf(step)}.${doubt}`;
}

function symptomsOf(step: LoadStep): string {
  const [failures, verb] =
    step.shed === step.errors ? (["shed", "were shed"] as const) : (["errors", "failed"] as const);
  return [
    ...(step.keepsUp ? [] : [`only ${perSecond(step.achievedRate)} completed`]),
    `p99 was ${latencyText(step, "p99")}`,
    ...(step.errors === 0 ? [] : [`${shareText(step, failures)} of the requests ${verb}`]),
  ].join(", ");
}

/** A service that was running already, or that runs in a container, counts as other work too. */
function busyText({ otherWork = 0 }: LoadReport): string | null {
  if (otherWork < BUSY_SHARE) return null;
  return `The machine was busy (other processes used ${percentText(otherWork)} of its CPU): unless they belong to the service, measure on an idle one.`;
}
