/** Lists what a run has not tested completely, so that a report never says "none found" about an untested case. */

import { SITUATION_IDS, SITUATIONS, type SituationId } from "../model/run/scorecard.ts";
import { isJobName } from "../model/run/timed-job.ts";
import type { Harm } from "../model/target/harm.ts";
import { splitId } from "./parts/report-parts.ts";
import type { Report } from "./report.ts";

/** The scorecard columns that can find a wrong response. They reuse an idempotency key with another payload or user. */
const OF_WRONG_ANSWERS: readonly SituationId[] = ["payload", "user"];

/**
 * Maps each scenario that reuses an idempotency key with another URL to its wording in the report. The report names
 * each skipped one, because the scorecard column `payload` can pass without these scenarios.
 */
const OTHER_URLS = new Map([
  ["same-key-other-query", "another query"],
  ["same-key-other-resource", "another object"],
  ["same-key-other-route", "another route"],
]);

export const IN_TRIALS = "in the trials that ran";

/** Lists the untested cases, such as scorecard columns, that could hide `harm`. Without `harm`, any harm counts. */
export function notCovered(report: Report, harm?: Harm): readonly string[] {
  const isOfAnswers = harm === "wrong-answer";
  const skipped = report.scenarios.filter(({ verdict }) => verdict === "skip");
  const urls = skipped.flatMap(({ id }) => OTHER_URLS.get(splitId(id)[1]) ?? []);
  const hasUntested = report.routes?.some(({ operations }) => operations.length === 0);
  return [
    ...openColumns(report, isOfAnswers ? OF_WRONG_ANSWERS : SITUATION_IDS),
    ...(isOfAnswers ? new Set(urls) : []),
    ...(hasUntested || report.since?.unchanged.length ? ["some routes"] : []),
  ];
}

/**
 * Returns the report's phrase for a harm that no trial has shown. `open` lists the untested cases. `where` says where
 * the run has looked, such as `in the responses`.
 */
export function noneFound(open: readonly string[], where?: string): string {
  if (open.length > 0) return `none ${where ?? IN_TRIALS}; not tested: ${open.join(", ")}`;
  return where === undefined ? "none found" : `none found ${where}`;
}

/** Whether the run has skipped trials that check if a route replays its response for another user or payload. */
export function mayHideWrongAnswers(report: Report): boolean {
  return openColumns(report, OF_WRONG_ANSWERS).length > 0;
}

function openColumns({ routes = [] }: Report, columns: readonly SituationId[]): readonly string[] {
  const open = routes.flatMap(({ cells = [] }) => cells).filter(({ state }) => ["limit", "undecided"].includes(state));
  return columns.filter((id) => open.some(({ situation }) => situation === id)).map((id) => SITUATIONS[id].title);
}

export function untestedJobsIn({ routes = [] }: Report) {
  return routes
    .filter(({ route, result, repeat }) => isJobName(route) && result === "skip" && !repeat)
    .map(({ route, reason = "" }) => ({ route, reason }));
}
