/**
 * Handles contracts that do not promise to refuse a used key with a different payload: only the key counts, or the
 * response is undocumented. The target may then accept the payload, so there is no rejection to check.
 */

import type { History } from "../../../../model/run/history.ts";
import { excusedSkip, type Verdict } from "../../../../model/run/invariant.ts";
import type { Contract } from "../../../../model/target/contract.ts";

/** Whether at most one payload per key can take effect, because the service refuses or ignores the others. */
export function takesOnePayload({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint === "none" || (fingerprint !== "undocumented" && mismatch !== "undocumented");
}

/** Whether the contract promises to refuse another payload under a used key. */
export function refusesOtherPayloads({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint !== "none" && mismatch !== "undocumented";
}

/** Whether refusing a payload mismatch is only recommended. Such contracts set that invariant's level below `must`. */
function isOnlyRecommended({ levels }: Contract): boolean {
  return (levels["no-replay-across-mismatch"] ?? "must") !== "must";
}

/**
 * Returns a skip verdict if the scenario sent a different payload that the contract does not promise to reject.
 * Otherwise returns null.
 */
export function withoutPromisedRejection({ contract, attempts }: History): Verdict | null {
  if (refusesOtherPayloads(contract) && !isOnlyRecommended(contract)) return null;
  if (!attempts.some(({ attempt: { payload } }) => OTHER_PAYLOADS.includes(payload.kind))) return null;
  return excusedSkip("the contract does not promise to refuse a used key with a different payload", "not-promised");
}

const OTHER_PAYLOADS: readonly string[] = ["other", "changed", "pair"];
