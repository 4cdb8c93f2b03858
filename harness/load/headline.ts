/** The result of a load in two sentences: what rate the service held, and whether it did harm. */

import { counted } from "../core/counted.ts";
import type { Harm } from "../model/target/harm.ts";
import { singleQuestions } from "../report/reporters/questions.ts";
import type { LoadFigures, LoadReport } from "./report/load-report.ts";
import { isDuring, isOfSums, latenciesApart, nounOf } from "./report/load-steps.ts";
import { placesOf } from "./report/load-watched.ts";
import { countText, percentText, rateText, timeText } from "./report/load-words.ts";

type Concluded = Omit<LoadReport, "headline">;

/**
 * Shorter traffic gives no rate. `--max-objects` may end it at once, while the shortest planned load takes a second.
 */
const RATE_MS_MIN = 900;

export function headlineOf(report: Concluded, isGeneratorBehind: boolean): LoadReport["headline"] {
  return [rateSentence(report, isGeneratorBehind), harmSentence(report) + heldRulesText(report)];
}

/** Mentions the overload step, in which a search exceeds the rate that it found. */
function overloadText({ steps, load }: Concluded): string {
  const overload = steps.find(({ kind, operations }) => kind === "overload" && operations > 0);
  return overload === undefined
    ? ""
    : ` Effects stayed single at ${rateText(overload.offeredRate)} ${nounOf(load)}s/s too.`;
}

function heldRulesText({ watched, result }: Concluded): string {
  const count = result === "pass" || result === "missed" ? watched?.rules?.length : undefined;
  return count === undefined ? "" : ` ${counted(count, "rule")} held.`;
}

function rateSentence(
  { load, steps, held, figures, peak, total, spent }: Concluded,
  isGeneratorBehind: boolean,
): string {
  if (total.requests === 0) return "No load was measured.";
  if (spent !== undefined && total.durationMs < RATE_MS_MIN)
    return `The traffic ended after ${counted(total.requests, "request")}, too soon to measure a rate.`;
  const best = steps[held ?? -1];
  if (load.mode === "connections") {
    const how = load.isOfJourneys ? `with ${load.connections} users at once` : `over ${load.connections} connections`;
    const without = peak === null ? "" : `, and ${rateText(peak.withoutKeys)}/s without keys`;
    return `Completed ${rateText(figures.achievedRate)} ${nounOf(load)}s/s${p99Of(figures)} ${how}${without}.`;
  }
  if (isGeneratorBehind) {
    const before =
      best === undefined || load.mode === "rate" ? "" : ` beyond ${rateText(best.offeredRate)} ${nounOf(load)}s/s`;
    return `The generator fell behind${before}, so the limit of the service is unknown.`;
  }
  if (best === undefined) {
    if (load.mode === "search") return "Held none of the rates that were tried.";
    const errors =
      total.errors === 0 ? "" : `; ${percentText(total.errors / total.requests)} of the requests failed or were shed`;
    return `Completed ${rateText(total.achievedRate)} of ${rateText(total.offeredRate)} ${nounOf(load)}s/s${p99Of(total)}${errors}.`;
  }
  const beyond = steps.filter((step) => load.mode === "stages" && step.offeredRate > best.offeredRate * 1.01);
  const broke =
    beyond.length === 0 ? "" : `, but not ${rateText(Math.min(...beyond.map((step) => step.offeredRate)))}/s`;
  return `Held ${rateText(best.offeredRate)} ${nounOf(load)}s/s${p99Of(best)}${broke}.`;
}

function p99Of(figures: LoadFigures): string {
  const [successes] = latenciesApart(figures);
  const apart = successes ? ` (successes: ${timeText(successes.latencyMicros.p99)})` : "";
  return figures.latencyMicros === null ? "" : ` at p99 ${timeText(figures.latencyMicros.p99)}${apart}`;
}

function harmSentence(report: Concluded): string {
  const { judged, violations, steps, watched, load, weakEvidence = [] } = report;
  const all = `${countText(judged.operations)} ${nounOf(load)}${judged.operations === 1 ? "" : "s"}`;
  const [worst] = violations;
  if (worst === undefined) {
    if (judged.operations === 0) return `No ${nounOf(load)} could be checked.`;
    const open = singleQuestions(weakEvidence);
    const harms = open.every((one) => one.harms?.join() === "lost") ? "Losses" : "Duplicates";
    const names = [...new Set(open.map(({ name }) => name))].join(", ");
    if (open.length > 0) return `${harms} in ${all} are undecided: a question about ${names} is open.`;
    if (judged.gaps.length > 0) return `The check of ${all} is incomplete, so a duplicate may be hidden.`;
    if (!judged.hasGroundTruth) return `No duplicate in the responses of ${all}.`;
    const places = watched === undefined ? [] : placesOf(watched);
    return `No duplicate in ${all}${places.length === 0 ? "" : `, in ${new Intl.ListFormat("en").format(places)}`}.${overloadText(report)}`;
  }
  const step = isOfSums(worst, report) ? undefined : steps.find((one) => isDuring(one, worst.atMs));
  const rate = worst.beganAtRate ?? step?.offeredRate;
  const when = rate === undefined ? "" : `, first at ${rateText(rate)} ${nounOf(load)}s/s`;
  if (worst.rule !== undefined) return `The rule ${worst.rule} was broken${when}.`;
  const what = worst.harm === undefined ? `violated ${worst.invariant}` : HAPPENED[worst.harm];
  const about = worst.harm === "twice" && judged.isEstimate ? "About " : "";
  return `${about}${countText(worst.harm === "twice" ? judged.duplicated : worst.count)} ${load.isOfJourneys ? "of the requests in" : "of"} ${all} ${what}${when}.`;
}

const HAPPENED: Readonly<Record<Harm, string>> = {
  twice: "took effect more than once",
  lost: "got a success without an effect",
  "wrong-answer": "got a wrong response",
  stuck: "left a key stuck",
  "fails-for-good": "failed at every retry",
};
