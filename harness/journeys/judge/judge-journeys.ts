/** Gives the verdict of a run of journeys: of the trials of its routes, and of the checks of their keys. */

import { policyReasons } from "../../model/judging/bypassed-policies.ts";
import { inconclusiveReasons, unrunCheckReason, weight } from "../../model/judging/check.ts";
import { incompleteReasons } from "../../model/judging/incomplete-run.ts";
import { type Judgement, judgementOf, type ScenarioVerdict, skipped } from "../../model/judging/judgement.ts";
import { isKeyCheck } from "../../model/run/contract-checks.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { combine, type Invariant } from "../../model/run/invariant.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import { journeyInvariant, judgeTrials, trialCounts } from "./judge-trials.ts";
import { withoutOldObstacles } from "./old-findings.ts";
import { watchedBy } from "./route-notes.ts";
import { questionReasons } from "./route-questions.ts";
import { selectionReasons, selectsNoRoute } from "./selection-reasons.ts";

/** The checks that journeys share with operations. */
export interface SharedChecks {
  /** The invariants that judge the checks of a route's key. */
  readonly keyInvariants: readonly Invariant[];
  ofKeys(history: History, run: RunHistory): ScenarioVerdict;
  /** The checks that all requests get. For example, most of them must have a response. */
  ofRequests(history: History, reasons: readonly Reason[]): ScenarioVerdict;
  ofRun(run: RunHistory, scenarios: readonly ScenarioVerdict[]): readonly string[];
}

export function judgeJourneys(recorded: RunHistory, shared: SharedChecks): Judgement {
  const scenarios = (selectsNoRoute(recorded) ? [] : recorded.scenarios).map((one) =>
    isKeyCheck(one) ? shared.ofKeys(one, recorded) : trialsVerdict(one, recorded, shared),
  );
  const histories = scenarios.map((one) => one.history);
  const history = { ...recorded, scenarios: histories, watchedTables: watchedBy(routeGroupsIn(histories)) };
  return judgementOf(
    history,
    scenarios,
    journeyReasons(history, scenarios, shared),
    invariantsOfJourneys(history, shared),
  );
}

export function invariantsOfJourneys({ run }: RunHistory, { keyInvariants }: SharedChecks): readonly Invariant[] {
  return [journeyInvariant, ...(run?.checksContract ? keyInvariants : [])];
}

/** Why a run of journeys is inconclusive, apart from its scenarios. */
export function journeyReasons(
  history: RunHistory,
  scenarios: readonly ScenarioVerdict[],
  shared: SharedChecks,
): readonly string[] {
  if (selectsNoRoute(history)) return selectionReasons(history);
  return [
    ...selectionReasons(history),
    ...incompleteReasons(history, scenarios),
    ...shared.ofRun(history, scenarios),
    ...questionReasons(history),
    ...policyReasons(history),
  ];
}

function trialsVerdict(recorded: History, run: RunHistory, shared: SharedChecks): ScenarioVerdict {
  const history = withoutOldObstacles(recorded, run);
  if (history.scenario.skipped !== null && history.attemptCount === 0) return skipped(history);
  const check = judgeTrials(history, run);
  const { invariant, verdict } = check;
  const reconciliation = trialCounts(check);
  // A journey that ended early cannot pass. Its failures count, because a trial is recorded only when complete.
  if (history.scenario.isCutShort && verdict.result !== "fail") return { ...skipped(history), reconciliation };
  const isUnrun = verdict.result === "skip" && !verdict.excused;
  const reasons = isUnrun ? [unrunCheckReason(invariant, verdict)] : inconclusiveReasons([check]);
  const ofRequests = shared.ofRequests(history, reasons);
  const result = combine([weight(check), ofRequests.result]);
  const repeat = result === "inconclusive" ? ofRequests.repeat : undefined;
  return { ...ofRequests, result, repeat, checks: [check], reconciliation };
}
