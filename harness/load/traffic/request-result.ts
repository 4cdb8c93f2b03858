/** What the outcome of a request means for its client and for the figures. */

import { isToldToWait } from "../../model/run/retry-policy.ts";
import { isShed } from "../../model/run/shed-load.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { readMeaning } from "../../model/target/meaning.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { contractOf, type Target } from "../../model/target/target.ts";

export type RequestResult =
  | "success"
  /** Another request of the operation is in flight. That is the right response, and no error. */
  | "conflict"
  | "shed"
  /** A server error or a lost connection. */
  | "failed"
  /** A final refusal. It is an error unless the request was a mismatch. */
  | "refused"
  /** The load ended while the request was in flight, or before it could be sent. */
  | "aborted";

/** `isAlone`: no other request has used its key, so a conflict can only mean that the service has too much to do. */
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
