/**
 * Builds the scorecard cells of one operation. A cell passes only if a trial reached its situation and was judged
 * correct, and the run left out nothing that could hide harm in any service.
 */

import type { Found } from "../../../model/judging/found.ts";
import { situationOf } from "../../../model/run/contract-checks.ts";
import type { RunFacts } from "../../../model/run/event.ts";
import { type CellTrial, type ScoreCell, SITUATION_IDS, type SituationId } from "../../../model/run/scorecard.ts";
import { firstSentence } from "../../../report/first-sentence.ts";
import type { Report } from "../../../report/report.ts";
import { columnsOfScenario } from "../../../report/scenario-columns.ts";
import { lackIn, leftOutOf, onlyResponses, provesNothing } from "./operation-gaps.ts";
import type { OperationTrial } from "./operation-trials.ts";

export const QUESTION_IS_OPEN = "a question is open";
const RUN_IS_OPEN = "the whole run is inconclusive";

export interface Standing {
  readonly report: Report;
  readonly run: RunFacts | null;
  /** There is an open question about one of the operation's writes. */
  readonly isAsked: boolean;
  /** True if the whole run is inconclusive, so that no trial counts as passed. */
  readonly isRunOpen: boolean;
}

type Decision = Pick<ScoreCell, "state" | "reason">;

export function cellsOf(trials: readonly OperationTrial[], standing: Standing): ScoreCell[] {
  // A question that no specific trial raised is about the default request, so it affects every cell.
  const doubtful = trials.filter(({ scenario }) => scenario.doubts.some(({ tally }) => !tally.isProof));
  return SITUATION_IDS.map((situation) => {
    const own = trials.filter((one) => one.situation === situation);
    const isAsked = standing.isAsked && (doubtful.length === 0 || own.some((one) => doubtful.includes(one)));
    const { state, reason } = decided(situation, own, { ...standing, isAsked });
    const listed = own.filter(
      ({ isReached, found, open }) => state === "pass" || isReached || open || found.length > 0,
    );
    return {
      situation,
      state,
      ...(reason && { reason }),
      trials: listed.map((one) => cellTrialOf(one, standing.report)),
    };
  });
}

function decided(
  column: SituationId,
  trials: readonly OperationTrial[],
  { report, run, isAsked, isRunOpen }: Standing,
): Decision {
  const has = (state: Found["state"]): boolean => trials.some(({ found }) => found.some((one) => one.state === state));
  if (has("broken"))
    return report.verdict === "fail"
      ? { state: "fail" }
      : { state: "undecided", reason: "a trial failed, but the evidence of the run is not reliable" };
  const open = openReasonIn(column, trials, report);
  if (open !== undefined) return { state: "undecided", reason: open };
  if (has("limit"))
    return { state: "limit", reason: "harm was seen, which the target file lists as a documented limit" };
  if (trials.some(({ found }) => found.some((one) => mayBeHarm(one, column))))
    return {
      state: "limit",
      reason: "a trial may have done harm, which this contract tolerates → run without a contract",
    };
  const isEarned = trials.some((one) => one.isReached && excuseOf(one, report) === undefined);
  if (isAsked && trials.length > 0)
    return { state: report.verdict === "pass" ? "limit" : "undecided", reason: QUESTION_IS_OPEN };
  if (!isEarned && trials.some(({ isThrottled }) => isThrottled))
    return { state: "limit", reason: "not tested: a rate limit refused its requests → raise the limit of the service" };
  if (!isEarned) {
    const { kind, reason } = lackIn(column, report, run);
    return { state: kind === "impossible" ? kind : "limit", reason };
  }
  if (isRunOpen) return { state: "undecided", reason: report.reasons.map(firstSentence).join("; ") || RUN_IS_OPEN };
  if (trials.some(({ scenario }) => scenario.abandoned.length > 0))
    return { state: "limit", reason: "some keys had no final response when their clients stopped" };
  const gap = onlyResponses(report) ?? leftOutOf(column, report);
  if (gap !== undefined) return { state: "limit", reason: gap };
  return { state: "pass", ...(has("advice") && { reason: "no harm, but not as the contract recommends" }) };
}

/** A contract may only recommend that another payload is refused. A request that is not refused may have been dropped. */
function mayBeHarm({ violation: { harm, kind } }: Found, column: SituationId): boolean {
  return harm !== undefined || (column === "payload" && kind === "not-refused");
}

/** Why the cell is undecided. An inconclusive scenario that sent nothing affects its column on every route. */
function openReasonIn(
  column: SituationId,
  trials: readonly OperationTrial[],
  { scenarios }: Report,
): string | undefined {
  const trial = trials.find(({ open }) => open !== undefined);
  if (trial) return `${situationOf(trial.scenario.history)}: ${trial.open}`;
  const unsent = scenarios.find(
    ({ id, verdict, attempts }) =>
      verdict === "inconclusive" && attempts === 0 && columnsOfScenario(id.replace(/@.*/, "")).includes(column),
  );
  return unsent && `${unsent.id}: ${unsent.reasons[0]}`;
}

/** Why the trial's scenario could not make its main check. */
function excuseOf({ scenario: { history, excuse } }: OperationTrial, { scenarios }: Report): string | undefined {
  const reported = scenarios.find(({ id }) => id === history.scenario.id);
  return reported && provesNothing(reported) ? (excuse ?? "its scenario ended early") : undefined;
}

function cellTrialOf(trial: OperationTrial, report: Report): CellTrial {
  const { name, found, open, scenario } = trial;
  const harm = found.find(({ state }) => state === "broken") ?? found.find(({ state }) => state === "limit");
  if (harm) return { name, result: "failed", detail: harm.violation.message };
  if (open !== undefined) return { name, result: "undecided", detail: open };
  const excuse = excuseOf(trial, report);
  if (excuse !== undefined) return { name, result: "not-reached", detail: excuse };
  return { name, result: "right", detail: found[0]?.violation.message ?? scenario.history.scenario.title };
}
