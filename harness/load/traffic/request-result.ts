/** What the outcome of a request means for its client and for the figures. */

import { isToldToWait } from "../../model/run/retry-policy.ts";
import { isShed } from "../../model/run/shed-load.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { readMeaning } from "../../model/target/meaning.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { contractOf, type Target } from "../../model/target/target.ts";

export type RequestResult =
  | "success"
  /**
   * The service says that another request with this key is in progress. This is correct behaviour, and not an error.
   */
  | "conflict"
  | "shed"
  /** A server error or a lost connection. */
  | "failed"
  /** A final refusal. It is an error unless the request was a mismatch. */
  | "refused"
  /** The load ended while the request was in flight, or before it could be sent. */
  | "aborted";

/**
 * Classifies an outcome. `isAlone` is true if no other request has used the same key. A conflict response can then only
 * mean overload.
 */
export function resultOf(target: Target, name: string, outcome: Outcome, isAlone: boolean): RequestResult {
  const contract = contractOf(target, name);
  if (outcome.kind === "responded") {
    const rules = target.file.operations[name];
    if (rules !== undefined && readMeaning(contract, rules, outcome).success) return "success";
    const isPromised = contract.inFlight.answers !== "undocumented" || !isShed(outcome);
    if (isToldToWait(contract, outcome) && isPromised && !isAlone) return "conflict";
  } else if (outcome.reason === "aborted") return "aborted";
  if (isShed(outcome)) return "shed";
  const isFinal = outcome.kind === "responded" && meantStatus(outcome) < 500 && !isToldToWait(contract, outcome);
  return isFinal ? "refused" : "failed";
}
