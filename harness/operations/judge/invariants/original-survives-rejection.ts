/**
 * Checks that rejecting a request with a used key does not change the stored response. A retry of the original must
 * still get its replay.
 */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isRejected, name, type RecordedResponse, withinRetention } from "../../../model/run/responses.ts";
import { ownGroups } from "../evidence/keys/key-scope.ts";
import { withoutPromisedRejection } from "../evidence/keys/other-payload.ts";
import { deviation, type OwnedKey, ownedKey } from "../evidence/keys/owner.ts";

export const originalSurvivesRejection = {
  id: "original-survives-rejection",
  level: "must",
  statement:
    "A rejected request with a used key changes nothing: a retry of the original still gets the first response",

  check(history: History) {
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      const owned = ownedKey(history, group);
      const rejection = owned === null ? null : firstRejection(history, owned);
      if (rejection === null || owned === null) continue;
      const originals = owned.later.filter(({ invokedAt }) => invokedAt > rejection.completedAt);
      checked += originals.length;
      const lost = originals.find((original) => deviation(history, owned.owner, original) !== null);
      if (lost !== undefined) violations.push(accuse(history, owned.owner, rejection, lost));
    }
    const excuse = checked === 0 ? withoutPromisedRejection(history) : null;
    return (
      excuse ?? verdictOf(checked, violations, "no original request was retried after a rejected request with its key")
    );
  },
} as const satisfies Invariant;

/**
 * Finds the earliest rejection that ended after the key's successful request was sent. The earliest is enough, because
 * a retry after any rejection also follows this one.
 */
function firstRejection(history: History, { group, owner }: OwnedKey): RecordedResponse | null {
  let first: RecordedResponse | null = null;
  for (const recorded of withinRetention(history.contract, group)) {
    if (!isRejected(history, recorded) || recorded.completedAt < owner.invokedAt) continue;
    if (first === null || recorded.completedAt < first.completedAt) first = recorded;
  }
  return first;
}

function accuse(
  history: History,
  owner: RecordedResponse,
  rejection: RecordedResponse,
  lost: RecordedResponse,
): Violation {
  const found = deviation(history, owner, lost);
  return violation([owner, rejection, lost], {
    kind: "other-response",
    message:
      `${name(owner)} succeeded, ${name(rejection)} was rejected with the same key, and then the retry ` +
      `${name(lost)} got a different ${found?.what} than the original`,
    expected: found?.expected ?? "",
    actual: found?.actual ?? "",
  });
}
