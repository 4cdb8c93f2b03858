/** Gives a history to the judge of its engine. */

import { invariantsOfJourneys, journeyReasons, judgeJourneys } from "../../journeys/judge/judge-journeys.ts";
import { journeyInvariant } from "../../journeys/judge/judge-trials.ts";
import { routePlanter } from "../../journeys/judge/route-planter.ts";
import { policyReasons } from "../../model/judging/bypassed-policies.ts";
import { guessedKeyReasons } from "../../model/judging/guessed-keys.ts";
import { incompleteReasons } from "../../model/judging/incomplete-run.ts";
import { announced, type Judgement, type ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { AnyPlanter } from "../../model/judging/place.ts";
import { withProof } from "../../model/judging/self-check.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { INVARIANT_IDS, type Invariant } from "../../model/run/invariant.ts";
import { isOfJourneys } from "../../model/run/run-kind.ts";
import { invariantsOfRun } from "../../operations/judge/applicable.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judgeQuietly } from "../../operations/judge/judge.ts";
import { Planter } from "../../operations/judge/proof/planter.ts";
import { operationReasons } from "../../operations/judge/run-reasons.ts";
import type { OnShare } from "../../operations/judge/scenario-verdict.ts";
import { SHARED_CHECKS } from "./shared-checks.ts";

/** The invariants of both engines, in the order of the report. */
export const ALL_INVARIANTS = invariants.toSpliced(INVARIANT_IDS.indexOf(journeyInvariant.id), 0, journeyInvariant);

/** Also runs the self-check with planted defects. `onShare` receives the progress, from 0 to 1. */
export function provedRun(recorded: RunHistory, onShare?: OnShare): Judgement {
  const judgement = judgeRun(recorded, onShare);
  return withProof(judgement, () => planterOf(recorded, judgement));
}

export function planterOf(recorded: RunHistory, judgement: Judgement): AnyPlanter {
  return hasJourneys(recorded) ? routePlanter(judgement.history) : new Planter(recorded, judgement);
}

export function judgeRun(recorded: RunHistory, onShare?: OnShare): Judgement {
  if (hasJourneys(recorded)) return announced(judgeJourneys(recorded, SHARED_CHECKS));
  return announced(judgeQuietly(recorded, invariants, onShare, openQuestions(recorded)));
}

/** Why a run is inconclusive, apart from its scenarios. */
export function runReasons(history: RunHistory, scenarios: readonly ScenarioVerdict[]): readonly string[] {
  if (hasJourneys(history)) return journeyReasons(history, scenarios, SHARED_CHECKS);
  return [...incompleteReasons(history, scenarios), ...operationReasons(history, scenarios), ...openQuestions(history)];
}

export function invariantsIn(history: RunHistory): readonly Invariant[] {
  return hasJourneys(history) ? invariantsOfJourneys(history, SHARED_CHECKS) : invariantsOfRun(history.run, invariants);
}

/** A run that selected no route has started no service, so its history has no `run`. */
function hasJourneys({ run, selections }: RunHistory): boolean {
  return isOfJourneys(run) || selections !== undefined;
}

/** A load has no questions, so only a run gets these reasons. */
function openQuestions(history: RunHistory): readonly string[] {
  return [...guessedKeyReasons(history), ...policyReasons(history)];
}
