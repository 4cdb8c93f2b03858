/**
 * Finds the trigger of any violation. For a violation without a repair, it also chooses the few attempts that prove it.
 */

import type { FaultWindow, Recorded } from "../../../model/run/history.ts";
import { isRejected } from "../../../model/run/responses.ts";
import { hasBaselines } from "../../../model/run/run-kind.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import { triggerOfFault } from "../../../report/failures/active-faults.ts";
import { TRIGGERS, type Trigger } from "../../../report/failures/trigger.ts";
import { isTimeout } from "../../judge/evidence/excuses/errors.ts";
import { hasOtherCredential, hasUnknownOutcome, isInvalid, isSameRequest, overlap } from "./attempts.ts";
import { executions, freshSuccesses } from "./executions.ts";
import { type Incident, inOrder } from "./incident.ts";

/** The most attempts to show as evidence. More would only lengthen the report. */
const ATTEMPTS_MAX = 3;

export function provingAttempts(incident: Incident): readonly Recorded[] {
  const { violation, witnesses, first, last, successes, invariant } = incident;
  // Shows more attempts for related messages, because their order is the evidence.
  if (hasBaselines(incident.history.run)) return witnesses.slice(0, 2 * ATTEMPTS_MAX);
  if (violation.harm === "twice" || /downstream|reexecution/.test(invariant)) return possibleExecutions(incident);
  // The first attempt with the key explains the state that the later attempts found.
  if (violation.harm === "lost") return inOrder([first, witnesses.find((one) => successes.includes(one)) ?? last]);
  if (violation.harm === "stuck" || violation.harm === "fails-for-good") return inOrder([first, witnesses[0], last]);
  if (witnesses.length > 1) return inOrder([...witnesses.slice(0, ATTEMPTS_MAX - 1), last]);
  return inOrder([successes.find((one) => one.invokedAt <= last.completedAt) ?? first, last]);
}

export function possibleExecutions(incident: Incident): readonly Recorded[] {
  const { history, attempts, first, witnesses } = incident;
  const named = executions(incident);
  const failed = attempts.find(
    (one) => hasUnknownOutcome(one) || (one === first && isInvalid(one) && isRejected(history, one)),
  );
  if (named.length > 0) return inOrder([failed === first ? first : undefined, ...named.slice(0, 2)]);
  const able = inOrder([failed, ...freshSuccesses(incident)]).slice(0, ATTEMPTS_MAX);
  return able.length > 1 ? able : inOrder([...able, ...witnesses.slice(0, 2)]);
}

/**
 * Returns what triggered the violation. Of several triggers it chooses the rarest, because the violation may need all
 * of them.
 */
export function triggerOf(incident: Incident, shown: readonly Recorded[], faults: readonly FaultWindow[]): Trigger {
  const ofFault = TRIGGERS.findLast((trigger) => faults.some((fault) => triggerOfFault(fault) === trigger));
  if (ofFault !== undefined) return ofFault;
  if (isUnderLoad(incident.history.scenario)) return "load";
  if (hasBaselines(incident.history.run)) return overlapsAny(shown) ? "concurrent" : "plain";
  const [first = incident.first] = shown;
  const { attempt, outcome } = incident.first;
  if (attempt.condition === "fails" || (outcome.kind === "indeterminate" && outcome.reason === "aborted"))
    return "error";
  if (shown.some(isTimeout)) return "stall";
  // Also blames an earlier fault that hit none of these attempts, because it may have left bad state.
  const earlier = incident.history.faults.findLast(({ from }) => from <= incident.last.completedAt);
  if (earlier !== undefined && incident.history.interleavings.length === 0) return triggerOfFault(earlier);
  if (shown.some((one) => !isSameRequest(first, one) || hasOtherCredential(first, one))) return "other-request";
  const others = shown.length === 1 ? incident.history.attempts : incident.attempts;
  return others.some((other) => overlap(first, other)) || overlapsAny(shown) ? "concurrent" : "plain";
}

export function overlapsAny(shown: readonly Recorded[]): boolean {
  return shown.some((one) => shown.some((other) => overlap(one, other)));
}
