/** A fault may cause errors for a while. After that, every replica must serve new operations again. */
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isAboutTheCaller, lateFailures, type RecoveryCheck, recoversWithinMs } from "../../../model/run/recovery.ts";
import { isSuccess, name } from "../../../model/run/responses.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { LATE_FAILURES_MIN } from "../../../model/run/tolerances.ts";
import { describe } from "../../../model/target/operation.ts";
import { type Explanation, explanationOf } from "../evidence/excuses/explanation.ts";

const ACCEPTED: readonly Explanation[] = ["fault", "slow-machine"];

export const serviceRecovers = {
  id: "service-recovers",
  level: "must",
  statement: "After the last fault of a scenario, new operations succeed on every replica",

  check(history: History) {
    const violations: Violation[] = [];
    let warning: string | null = null;
    let checked = 0;
    for (const check of history.recoveries) {
      const ids = new Set(check.attempts);
      const sent = history.attempts.filter((one) => ids.has(one.attempt.id) && !isAboutTheCaller(one));
      checked += sent.length;
      if (check.hasRecovered) continue;
      const failed = sent.filter((one) => !isSuccess(history, one));
      const outcomes = [...new Set(failed.map(({ outcome }) => describe(outcome)))].join(", ");
      const actual = `${failed.length} of ${sent.length} fresh operations failed (${outcomes})`;
      const proofs = proofsAmong(history, check, failed);
      if (proofs.length >= LATE_FAILURES_MIN) violations.push(accuse(history, check, proofs, actual));
      else warning = `replica ${check.replica} was not seen to recover: ${actual}`;
    }
    if (violations.length === 0 && warning !== null) {
      return { result: "inconclusive", reason: `${warning}; a used-up quota or a slow machine can cause that too` };
    }
    return verdictOf(checked, violations, "no fresh operation was sent after a fault");
  },
} as const satisfies Invariant;

/**
 * The failures that prove a missing recovery. Excludes final refusals, which may be business rules, and errors of
 * concurrent probes, which may have collided.
 */
function proofsAmong(history: History, check: RecoveryCheck, failed: readonly Recorded[]): readonly Recorded[] {
  const together = new Set(check.attempts.slice(0, check.together ?? 0));
  const mayHaveCollided = ({ attempt, outcome }: Recorded) => outcome.kind === "responded" && together.has(attempt.id);
  return lateFailures(failed, check.deadConnections, recoversWithinMs(history.run.patienceMs)).filter(
    (one) =>
      !isFinal(history.contract, one.outcome) &&
      !mayHaveCollided(one) &&
      explanationOf(history, one, ACCEPTED) === null,
  );
}

function accuse({ run }: History, { replica }: RecoveryCheck, proofs: readonly Recorded[], actual: string): Violation {
  const witnesses = proofs.slice(-LATE_FAILURES_MIN);
  const seconds = recoversWithinMs(run.patienceMs) / 1000;
  return violation(witnesses, {
    kind: "no-recovery",
    message: `replica ${replica} did not recover: more than ${seconds} s after the last fault was healed, requests with new keys still failed: ${witnesses.map(name).join(", ")}`,
    expected: `fresh operations succeed within ${seconds} s; if the service needs longer by design, set \`patienceMs\``,
    actual,
  });
}
