/** Checks every invariant on the history of one scenario, and explains any result other than a pass. */

import { counted } from "../../core/counted.ts";
import { type Check, inconclusiveReasons, standingCheck, unrunCheckReason, weight } from "../../model/judging/check.ts";
import { type ScenarioVerdict, skipped } from "../../model/judging/judgement.ts";
import { isKeyCheck } from "../../model/run/contract-checks.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { checkSafely, combine, type Invariant } from "../../model/run/invariant.ts";
import type { Reconciliation } from "../../model/run/reconciliation.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { isAccepted } from "../../model/run/responses.ts";
import { isWorkFault } from "../../model/run/work.ts";
import { untestedOrder } from "./applicable.ts";
import { hasFailedRead } from "./evidence/calls/failed-read.ts";
import { excusedCounts } from "./evidence/excuses/excuses.ts";
import { refusalNotes } from "./evidence/excuses/refusals.ts";
import { abandonedNotes } from "./evidence/keys/abandoned-keys.ts";
import { hasSeveralIds, tellsReplays } from "./evidence/responses/relevance.ts";
import { type Exhaustion, exhaustionReasons, withoutExhaustion } from "./exhaustion.ts";
import { refundNotes } from "./invariants/failure-is-refunded.ts";
import { awaitedWorkIn, lateWorkNotes, lateWorkReasons } from "./late-work-notes.ts";
import { lockAdvice } from "./ledger/outlasted-lease.ts";
import { doubtsIn } from "./ledger/questions.ts";
import { withoutConsequences } from "./limit-consequences.ts";
import { absentFaultNotes, impossibility, nothingTestedReasons } from "./nothing-tested.ts";
import { invariantsFor, withoutLateExecutions, withoutUnsentKeys } from "./overload.ts";
import { withRateLimit } from "./rate-limit.ts";
import { notReconciled, reconcile } from "./reconciliation.ts";
import { reasonTexts, repeatFor } from "./repeat.ts";
import { scenarioReasons, unresolvedReasons } from "./scenario-reasons.ts";
import { uncheckedRoutes } from "./unchecked-routes.ts";
import { openRepeatsIn } from "./work-questions.ts";

export type OnShare = (share: number) => void;

/** `invariants` are those that apply to the run. */
export function judgeScenario(
  history: History,
  invariants: readonly Invariant[],
  run: RunHistory,
  exhaustion: Exhaustion,
  onShare: OnShare,
): ScenarioVerdict {
  const { scenario } = history;
  if (scenario.skipped !== null && history.attemptCount === 0) return skipped(history);
  const checked = invariantsFor(history, invariants).map((invariant, index, all): Check => {
    onShare(index / all.length);
    const found = withoutExhaustion(
      history,
      exhaustion,
      withoutLateExecutions(history, withoutUnsentKeys(history, invariant, checkSafely(invariant, history))),
    );
    return standingCheck(invariant, history, found, run);
  });
  const checks = withoutConsequences(scenario.isCutShort ? checked.filter(holdsWithoutTheEnd) : checked);
  if (scenario.isCutShort && !checks.some((one) => weight(one) === "fail")) return skipped(history);
  return scenarioVerdict(history, checks, exhaustion);
}

/**
 * Combines the results of the checks with problems in the requests themselves, such as a fault that never fired.
 * `given` has further reasons for an inconclusive result, from the journey engine's check.
 */
export function scenarioVerdict(
  history: History,
  checks: readonly Check[],
  exhaustion: Exhaustion,
  given: readonly Reason[] = [],
): ScenarioVerdict {
  const { scenario } = history;
  const abandoned = abandonedNotes(history);
  const reconciled = reconcileSafely(history, checks);
  const reconciliation = reconciled instanceof Error ? notReconciled(reconciled.message) : reconciled;
  const impossible = impossibility(history);
  const found: readonly Reason[] = [
    ...exhaustionReasons(history, exhaustion).map((text) => ({ text })),
    ...scenarioReasons(history),
    ...(impossible === null || history.impossibleFault !== undefined ? notExercised(history, checks) : []),
    ...inconclusiveReasons(checks),
    ...given,
    ...(reconciled instanceof Error ? [{ text: `the reconciliation itself failed: ${reconciled.message}` }] : []),
    ...unresolvedReasons(history, reconciliation),
    ...(reconciled instanceof Error ? [] : lateWorkReasons(history)),
  ];
  const reasons = withRateLimit(history, found.length > 0 ? found : nothingTestedReasons(history));
  const result = combine([...checks.map(weight), ...(reasons.length > 0 ? (["inconclusive"] as const) : [])]);
  const untested = impossible ?? untestedOrder(history);
  const isSkipped = result === "pass" && untested !== null;
  return {
    history,
    result: isSkipped ? "skip" : result,
    reasons: isSkipped ? [untested] : reasonTexts(history, reasons),
    repeat: result === "inconclusive" ? repeatFor(history, reasons, reconciliation) : undefined,
    excuse: excuseOf(history, checks) ?? (abandoned.length > 0 ? "keys whose clients gave up" : null),
    notes: [
      ...refusalNotes(history),
      ...(reconciled instanceof Error ? [] : lateWorkNotes(history)),
      ...forestalledNotes(history),
      ...(isSkipped ? [] : absentFaultNotes(history).map((note) => `${scenario.id}: ${note}`)),
      ...refundNotes(history),
      ...lockAdvice(history),
    ],
    abandoned,
    excused: excusedCounts(history),
    checks,
    doubts: reconciled instanceof Error ? [] : doubtsIn(history),
    awaitedWork: reconciled instanceof Error ? 0 : awaitedWorkIn(history),
    openRepeats: reconciled instanceof Error ? [] : openRepeatsIn(history),
    reconciliation,
    tellsReplays: history.related === undefined ? tellsReplays(history) : null,
    hasSeveralIds: result === "pass" && hasSeveralIds(history),
  };
}

/**
 * Whether a failure counts although its scenario was cut short. After a fault, the missing retries could have repaired
 * anything but a duplicate. With `--bail`, which already has a failure, only duplicates count even without a fault.
 */
function holdsWithoutTheEnd({ history, verdict }: Check): boolean {
  return (
    verdict.result === "fail" &&
    ((history.faults.length === 0 && history.scenario.skipKind !== "bail") ||
      verdict.violations.some(({ harm }) => harm === "twice"))
  );
}

/** Notes faults that missed their phase because the target's reconciler finished the operation first. */
function forestalledNotes({ scenario, forestalledFaults }: History): readonly string[] {
  // Skips faults in jobs, which miss if the job takes another path. If most of them miss, the scenario is inconclusive.
  const [first, ...others] = forestalledFaults.filter(({ fault }) => !isWorkFault(fault));
  if (first === undefined) return [];
  const why = "the service's own background recovery finished the operation first";
  return [
    `${scenario.id}: ${counted(others.length + 1, "fault")} did not fire, because ${why}, such as ${first.words}`,
  ];
}

/** Returns an exception instead of throwing it, because an error in this code proves nothing about the service. */
function reconcileSafely(history: History, checks: readonly Check[]): Reconciliation | Error {
  const violations = checks.flatMap(({ verdict, limited }) => [
    ...(verdict.result === "fail" ? verdict.violations : []),
    ...limited.map(({ violation }) => violation),
  ]);
  try {
    return reconcile(history, violations);
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

/**
 * Returns a reason for each invariant that the scenario should test, but that had nothing to check. The scenario is
 * then inconclusive.
 */
function notExercised(history: History, checks: readonly Check[]): Reason[] {
  if (isKeyCheck(history))
    return uncheckedRoutes(history, checks).map(({ route, reason }) => ({ text: `${route}: ${reason}` }));
  // Does not require a writing call if a fault failed a read from the dependency. Other invariants check whether the
  // work was done.
  const exercises = history.scenario.exercises.filter(
    (id) => id !== "one-downstream-operation" || !hasFailedRead(history),
  );
  return checks.flatMap(({ invariant, verdict }): Reason[] =>
    verdict.result === "skip" &&
    exercises.includes(invariant.id) &&
    !verdict.excused &&
    !(NEED_A_REJECTION.includes(invariant.id) && acceptedAll(history))
      ? [unrunCheckReason(invariant, verdict)]
      : [],
  );
}

const NEED_A_REJECTION: readonly string[] = ["no-effect-without-acceptance", "original-survives-rejection"];

/**
 * Whether every operation was accepted with a valid payload. Other checks decide whether that is allowed. An accepted
 * `invalid` request is a mistake in the target file.
 */
function acceptedAll(history: History): boolean {
  const valid = history.attempts.filter((one) => one.attempt.payload.kind !== "invalid" && isAccepted(history, one));
  return new Set(valid.map(({ attempt }) => attempt.operation)).size === history.operations.length;
}

function excuseOf({ scenario }: History, checks: readonly Check[]): string | null {
  const exercised = checks.filter(({ invariant }) => scenario.exercises.includes(invariant.id));
  const excuses = exercised.flatMap(({ verdict }) =>
    verdict.result === "skip" && verdict.excused ? [verdict.reason] : [],
  );
  return excuses.length === exercised.length ? (excuses[0] ?? null) : null;
}
