/** A request that is serialized differently is the same request. It gets the stored response, not a mismatch. */

import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import {
  hasResponse,
  isConflict,
  isServerError,
  isSuccess,
  isTurnedAway,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { describe, type Payload } from "../../../model/target/operation.ts";
import { hasOrdinaryKey, isAfter, ownerOf } from "../evidence/keys/key-group.ts";
import { otherResponse } from "../evidence/responses/response-difference.ts";

export const equalRequestsReplay = {
  id: "equal-requests-replay",
  level: "must",
  statement: "A retry gets the first response, even if its body is serialized differently",

  check(history: History) {
    const { fingerprint } = history.contract;
    if (fingerprint === "undocumented") return undocumented("the fingerprint");
    if (fingerprint !== "canonical") {
      const reason =
        `the contract promises a ${fingerprint} fingerprint, so a differently ` +
        "serialized body may count as another request";
      return { result: "skip", kind: "not-promised", reason, excused: true };
    }
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of history.groups) {
      // A key with only one kind of request has no second serialization to check.
      const owner = group.kinds.length > 1 && hasOrdinaryKey(group) ? ownerOf(history, group) : null;
      if (owner === null) continue;
      const result = judged(history, group, owner);
      checked += result.checked;
      if (result.violation) violations.push(result.violation);
    }
    return verdictOf(checked, violations, "no completed request was sent again with a different serialization");
  },
} as const satisfies Invariant;

/** Checks the retries of one key that serialize the body differently. Stops at the first violation. */
function judged(
  history: History,
  group: KeyGroup,
  owner: RecordedResponse,
): { readonly checked: number; readonly violation: Violation | null } {
  let checked = 0;
  for (const later of withinRetention(history.contract, group)) {
    if (later.attempt.fingerprint !== owner.attempt.fingerprint || !isAfter(later, owner)) continue;
    if (spellingOf(later.attempt.payload) === spellingOf(owner.attempt.payload)) continue;
    if (!hasResponse(later) || isConflict(history.contract, later)) continue;
    if (isServerError(later) || isTurnedAway(later)) continue;
    checked += 1;
    const proof = faultOf(history, owner, later);
    if (proof !== null) return { checked, violation: violation([owner, later], proof) };
  }
  return { checked, violation: null };
}

function faultOf(history: History, owner: RecordedResponse, later: Recorded): Parameters<typeof violation>[1] | null {
  const sentence =
    `${name(later)} repeated the request of ${name(owner)} with a different serialization ` +
    `("${spellingOf(later.attempt.payload)}")`;
  if (!isSuccess(history, later)) {
    return {
      kind: "not-replayed",
      message: `${sentence} and was not treated as the same request`,
      expected: `the response of ${name(owner)}`,
      actual: describe(later.outcome),
    };
  }
  const found = otherResponse(owner.outcome, later.outcome, history.contract);
  if (found === null) return null;
  return {
    kind: "other-response",
    message: `${sentence} and got a different ${found.what}`,
    expected: found.expected,
    actual: found.actual,
  };
}

/** The name of the body's serialization, such as `reordered`. The default one is called `original`. */
function spellingOf(payload: Payload): string {
  return payload.kind === "spelling" ? payload.name : payload.kind;
}
