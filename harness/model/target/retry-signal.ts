/**
 * Decides whether an error response tells the client to retry. A status such as 400 is not enough, even if
 * `inFlight.answers` lists it, because it can also mean "insufficient funds". The response needs `Retry-After`, a
 * status that means "wait", an error code from the contract, or a body that asks for a retry.
 */
import { type Contract, matchesByCode, matchesPromise } from "./contract.ts";
import { ABOUT_THE_KEY, ALREADY_DONE, IN_PROGRESS, KEY_OR_REQUEST } from "./english-words.ts";
import { meantStatus } from "./inner-error.ts";
import type { Responded } from "./operation.ts";

/** The common statuses for "the first request is still running". Used if the contract lists none. */
export const USUAL_CONFLICTS: readonly number[] = [409, 423, 425, 429];
const REQUEST_TIMEOUT = 408;

/** With `unclear`, a client may retry, but must treat the response as a refusal if it never changes. */
export type RetrySignal = "retry" | "unclear" | "final";

export function retrySignalOf(contract: Contract, refusal: Responded): RetrySignal {
  const { answers } = contract.inFlight;
  const promised = answers === "undocumented" ? [] : answers;
  const { status, body } = refusal;
  if (saysInProgress(refusal) || matchesByCode(promised, refusal)) return "retry";
  const isListed = matchesPromise(contract, promised, refusal);
  // The contract defines a "retry" code for this status, but the response has another code.
  if (!isListed && promised.some((one) => one.status === status)) return "final";
  if (USUAL_CONFLICTS.includes(meantStatus(refusal))) {
    if (!isListed && matchesPromise(contract, contract.mismatch, refusal)) return "unclear";
    return ALREADY_DONE.test(body.text) && !KEY_OR_REQUEST.test(body.text) ? "unclear" : "retry";
  }
  if (!isListed) return "final";
  if (!/\w/.test(body.text)) return "retry";
  return namesTheKey(refusal) ? "unclear" : "final";
}

/** Whether the status, a header, or the body asks for a retry, regardless of the contract. */
export function saysInProgress({ status, headers, body, learned }: Responded): boolean {
  if (learned?.signal === "wait") return true;
  return status === REQUEST_TIMEOUT || headers["retry-after"] !== undefined || IN_PROGRESS.test(body.text);
}

/** Whether the error text is about the key or a duplicate, as opposed to the operation itself. */
export function namesTheKey({ body, learned }: Responded): boolean {
  return learned?.signal === "key" || ABOUT_THE_KEY.test(body.text);
}
