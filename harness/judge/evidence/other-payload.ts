/**
 * Another payload under a used key, where the contract does not say that it is refused: only the key counts, or the
 * answer is left open. A target that accepts it keeps its promises, and no rejection is there to look at.
 */

import type { History } from "../../model/run/history.ts";
import type { Verdict } from "../../model/run/invariant.ts";
import type { Contract } from "../../model/target/contract.ts";

/** Can only one of several payloads under a key take effect? Either the others are refused, or the target ignores them. */
export function takesOnePayload({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint === "none" || (fingerprint !== "undocumented" && mismatch !== "undocumented");
}

/** Does the contract say that the others are refused? */
export function refusesOtherPayloads({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint !== "none" && mismatch !== "undocumented";
}

/** Some publishers only recommend the refusal. Their contracts lower the level of the invariant that looks at it. */
function isOnlyRecommended({ levels }: Contract): boolean {
  return (levels["no-replay-across-mismatch"] ?? "must") !== "must";
}

/** Null where a rejection was promised, or nothing of the kind was sent. */
export function withoutPromisedRejection({ contract, attempts }: History): Verdict | null {
  if (refusesOtherPayloads(contract) && !isOnlyRecommended(contract)) return null;
  if (!attempts.some(({ attempt: { payload } }) => OTHER_PAYLOADS.includes(payload.kind))) return null;
  return {
    result: "skip",
    reason: "the contract does not promise that another payload under a used key is refused",
    excused: true,
  };
}

const OTHER_PAYLOADS: readonly string[] = ["other", "changed", "pair"];
