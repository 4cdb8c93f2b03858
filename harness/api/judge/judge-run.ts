/**
 * Judges a history with both engines, and joins their verdicts. Journeys judge the trials of routes. Operations judge
 * all other scenarios, which include the checks of a route's key against its contract.
 */

import { judgeTrials, trialCounts } from "../../journeys/judge/judge-trials.ts";
import { withoutOldObstacles } from "../../journeys/judge/old-findings.ts";
import { watchedBy } from "../../journeys/judge/route-notes.ts";
import { routePlanter } from "../../journeys/judge/route-planter.ts";
import { questionReasons } from "../../journeys/judge/route-questions.ts";
import { selectionReasons, selectsNoRoute } from "../../journeys/judge/selection-reasons.ts";
import { policyReasons } from "../../model/judging/bypassed-policies.ts";
import { inconclusiveReasons, unrunCheckReason, weight } from "../../model/judging/check.ts";
import { guessedKeyReasons } from "../../model/judging/guessed-keys.ts";
import { incompleteReasons } from "../../model/judging/incomplete-run.ts";
import { announced, type Judgement, judgementOf, type ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { AnyPlanter } from "../../model/judging/place.ts";
import { withProof } from "../../model/judging/self-check.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { combine } from "../../model/run/invariant.ts";
import { hasRoutes, routeGroupsIn } from "../../model/run/route-group.ts";
import { invariantsOfRun } from "../../operations/judge/applicable.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeOperations } from "../../operations/judge/judge.ts";
import { Planter } from "../../operations/judge/proof/planter.ts";
import { operationReasons } from "../../operations/judge/run-reasons.ts";
import { type OnShare, scenarioVerdict, skipped } from "../../operations/judge/scenario-verdict.ts";

/** Also runs the self-check with planted defects. `onShare` receives the progress, from 0 to 1. */
export function provedRun(recorded: RunHistory, onShare?: OnShare): Judgement {
  const judgement = judgeRun(recorded, onShare);
  return withProof(judgement, () => planterOf(recorded, judgement));
}

export function planterOf(recorded: RunHistory, judgement: Judgement): AnyPlanter {
  return recorded.scenarios.some(hasRoutes) ? routePlanter(judgement.history) : new Planter(recorded, judgement);
}

export function judgeRun(recorded: RunHistory, onShare?: OnShare): Judgement {
  const all = selectsNoRoute(recorded) ? [] : recorded.scenarios;
  const operations = judgeOperations(
    { ...recorded, scenarios: all.filter((one) => !hasRoutes(one)) },
    invariants,
    onShare,
  );
  const ofOperations = operations.scenarios.values();
  const scenarios = all.flatMap((one) =>
    hasRoutes(one) ? journeyVerdict(one, recorded) : (ofOperations.next().value ?? []),
  );
  const groups = routeGroupsIn(scenarios.map((one) => one.history));
  const history = {
    ...operations.history,
    scenarios: scenarios.map((one) => one.history),
    ...(groups.length > 0 && { watchedTables: watchedBy(groups) }),
  };
  const reasons = [...runReasons(history, scenarios), ...operations.reasons];
  return announced(judgementOf(history, scenarios, reasons, invariantsOfRun(history.run, invariants)));
}

/** Why a run is inconclusive, apart from its scenarios. */
export function runReasons(history: RunHistory, scenarios: readonly ScenarioVerdict[]): readonly string[] {
  if (selectsNoRoute(history)) return selectionReasons(history);
  return [
    ...selectionReasons(history),
    ...incompleteReasons(history, scenarios),
    ...operationReasons(history, scenarios),
    ...questionReasons(history),
    ...guessedKeyReasons(history),
    ...policyReasons(history),
  ];
}

function journeyVerdict(recorded: History, run: RunHistory): ScenarioVerdict {
  const history = withoutOldObstacles(recorded, run);
  if (history.scenario.skipped !== null && history.attemptCount === 0) return skipped(history);
  const check = judgeTrials(history, run);
  const { invariant, verdict } = check;
  const reconciliation = trialCounts(check);
  // A journey that ended early cannot pass. Its failures count, because a trial is recorded only when complete.
  if (history.scenario.isCutShort && verdict.result !== "fail") return { ...skipped(history), reconciliation };
  const reasons = verdict.result === "skip" ? [unrunCheckReason(invariant, verdict)] : inconclusiveReasons([check]);
  // Also apply the checks that every scenario's requests get. For example, most of them must have a response.
  const ofRequests = scenarioVerdict(history, [], new Set(), reasons);
  const result = combine([weight(check), ofRequests.result]);
  const repeat = result === "inconclusive" ? ofRequests.repeat : undefined;
  return { ...ofRequests, result, repeat, checks: [check], reconciliation };
}
