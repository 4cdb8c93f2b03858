/** Checks that a fault stays contained: requests with unrelated keys, which it cannot reach, must still succeed. */

import type { History, Recorded } from "../../../model/run/history.ts";
import { excusedSkip, type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isSuccess, name } from "../../../model/run/responses.ts";
import { describe } from "../../../model/target/operation.ts";
import { blockedDuring } from "../evidence/excuses/blocked.ts";
import { CAUSED_BY_THE_RUN, type Explanation, explanationOf } from "../evidence/excuses/explanation.ts";
import { ownGroups } from "../evidence/keys/key-scope.ts";
import { lastTouching, spansOf } from "../evidence/spans.ts";

const ACCEPTED: readonly Explanation[] = [
  ...CAUSED_BY_THE_RUN,
  "missed-deadline",
  "slow-machine",
  "throttled",
  "credentials",
];
const NOTHING = "no request with an unrelated key was sent during a fault";
const BLOCKED = excusedSkip("requests waited for a lock of the request that Idemproof paused");

export const unrelatedKeysAreUnaffected = {
  id: "unrelated-keys-are-unaffected",
  level: "must",
  statement: "A fault in one replica or one operation does not make unrelated requests with other keys fail",

  check(history: History) {
    if (history.faults.length === 0) return verdictOf(0, [], NOTHING);
    const atWork = spansOf(history.faults);
    const violations: Violation[] = [];
    let checked = 0;
    for (const { attempts } of ownGroups(history)) {
      const [only] = attempts;
      if (only === undefined || attempts.length > 1 || !isPlain(only)) continue;
      if (lastTouching(atWork, { invokedAt: only.invokedAt, completedAt: only.invokedAt }) === null) continue;
      if (!isJudged(only) || explanationOf(history, only, ACCEPTED) !== null) continue;
      checked += 1;
      if (!isSuccess(history, only)) violations.push(accuse(history, only));
    }
    if (checked === 0 && wasBlocked(history)) return BLOCKED;
    return verdictOf(checked, violations, NOTHING);
  },
} as const satisfies Invariant;

function wasBlocked(history: History): boolean {
  const { faults, attempts } = history;
  return (
    faults.some(({ blocks }) => blocks !== undefined) || attempts.some((one) => blockedDuring(history, one) !== null)
  );
}

/** Whether the request should normally succeed: it is valid, and has no injected failure. */
function isPlain({ attempt: { payload, condition } }: Recorded): boolean {
  return payload.kind !== "invalid" && condition !== "fails";
}

/** True if the request got a response or timed out. */
function isJudged({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" || (outcome.kind === "indeterminate" && outcome.reason === "timeout");
}

function accuse({ faults }: History, only: Recorded): Violation {
  const { invokedAt, attempt } = only;
  const found = faults.find(({ from, until }) => from <= invokedAt && invokedAt <= until);
  const where = found?.replica === null || found === undefined ? "elsewhere" : `on replica ${found.replica}`;
  return violation([only], {
    kind: "unrelated-request-failed",
    message:
      `${name(only)} had an unrelated key and went to replica ${attempt.replica}, but failed while ` +
      `${found?.fault ?? "a fault"} was active ${where}`,
    expected: "a success, as without the fault",
    actual: describe(only.outcome),
  });
}
