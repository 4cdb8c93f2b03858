/** Small queries about one recorded attempt, or about a pair. */

import type { Recorded } from "../../../model/run/history.ts";
import { isForOtherEndpoint } from "../../../model/target/delivery.ts";

export function statusOf({ outcome }: Recorded): number | null {
  return outcome.kind === "responded" ? outcome.status : null;
}

export function bodyOf({ outcome }: Recorded): string {
  return outcome.kind === "responded" ? outcome.body.text : "";
}

/** Whether the attempt got a 5xx or no response, so that it may have taken effect. */
export function hasUnknownOutcome(one: Recorded): boolean {
  return one.outcome.kind === "indeterminate" || (statusOf(one) ?? 0) >= 500;
}

export function isInvalid({ attempt }: Recorded): boolean {
  return attempt.payload.kind === "invalid" && !isForOtherEndpoint(attempt);
}

export function isBefore(one: Recorded, other: Recorded): boolean {
  return one !== other && one.completedAt <= other.invokedAt;
}

export function overlap(one: Recorded, other: Recorded): boolean {
  return one !== other && !isBefore(one, other) && !isBefore(other, one);
}

export function isSameResponse(one: Recorded, other: Recorded): boolean {
  return statusOf(one) !== null && statusOf(one) === statusOf(other) && bodyOf(one) === bodyOf(other);
}

export function isSameRequest({ attempt: one }: Recorded, { attempt: other }: Recorded): boolean {
  const fields = ["key", "caller", "endpoint", "query", "fingerprint", "forged"] as const;
  return fields.every((field) => one[field] === other[field]) && one.payload.kind === other.payload.kind;
}

/** The id of the scenario in which a retry may use a different credential than the first request. */
export const CREDENTIAL_SCENARIO = "other-credential";

export function hasOtherCredential({ attempt: one }: Recorded, { attempt: other }: Recorded): boolean {
  return one.operation === other.operation && one.credential !== other.credential;
}

/** The time from the start of one attempt to the start of the other, in words. */
export function apart(one: Recorded, other: Recorded): string {
  return `${Math.round((other.invokedAt - one.invokedAt) / 1_000)} ms`;
}
