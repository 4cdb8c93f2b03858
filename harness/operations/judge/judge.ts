/** Judges each scenario of operations by the invariants. */

import { incompleteReasons } from "../../model/judging/incomplete-run.ts";
import { announced, type Judgement, judgementOf, type ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import { invariantsOfRun } from "./applicable.ts";
import { refusalsOfNewOperations } from "./exhaustion.ts";
import { withFootprints } from "./footprints/footprints.ts";
import { withQuestions } from "./ledger/questions.ts";
import { unjudgedRowReasons } from "./owner-rule-reasons.ts";
import { operationReasons } from "./run-reasons.ts";
import { judgeScenario, type OnShare } from "./scenario-verdict.ts";
import { concludeSearch } from "./search.ts";
import { withTrials } from "./trials/minimised.ts";

/** Judges a run that has no journey. `onShare` receives the progress, from 0 to 1. */
export function judge(recorded: RunHistory, invariants: readonly Invariant[], onShare?: OnShare): Judgement {
  return announced(judgeQuietly(recorded, invariants, onShare));
}

/** Like `judge`, but does not announce the verdict. `given` has further reasons that prevent a pass. */
export function judgeQuietly(
  recorded: RunHistory,
  invariants: readonly Invariant[],
  onShare?: OnShare,
  given: readonly string[] = [],
): Judgement {
  const tallied = withFootprints(withTrials(recorded));
  const judged = judgeScenarios(tallied, invariants, new Set(), onShare);
  const { scenarios, reasons } = concludeSearch(judged);
  const history = withQuestions(
    tallied,
    scenarios.flatMap(({ doubts }) => doubts),
  );
  const all = [
    ...incompleteReasons(history, scenarios),
    ...operationReasons(history, scenarios),
    ...given,
    ...reasons,
    ...unjudgedRowReasons(judged),
  ];
  return judgementOf(history, scenarios, all, invariantsOfRun(history.run, invariants));
}

/**
 * Judges all scenarios. In the rare case that one shows a used-up quota, judges them all again so that the quota's
 * refusals are excused.
 */
export function judgeScenarios(
  run: RunHistory,
  invariants: readonly Invariant[],
  exhaustion = new Set<string>(),
  onShare?: OnShare,
): readonly ScenarioVerdict[] {
  const { scenarios } = run;
  const judgeOne = (history: History, index: number): ScenarioVerdict => {
    const shareAt = (part: number): void => onShare?.((index + part) / scenarios.length);
    for (const refusal of refusalsOfNewOperations(history)) exhaustion.add(refusal);
    const verdict = judgeScenario(history, invariantsOfRun(history.run, invariants), run, exhaustion, shareAt);
    history.putAway();
    return verdict;
  };
  const verdicts = scenarios.map(judgeOne);
  return exhaustion.size === 0 ? verdicts : scenarios.map(judgeOne);
}
