/** What the history says about one attempt, or about two. */
import type { Recorded } from "../../model/run/history.ts";
import { isForOtherEndpoint } from "../../model/target/delivery.ts";

export function statusOf({ outcome }: Recorded): number | null {
  return outcome.kind === "responded" ? outcome.status : null;
}

export function bodyOf({ outcome }: Recorded): string {
  return outcome.kind === "responded" ? outcome.body.text : "";
}

/** It got a 5xx or no response, so it may have taken effect. */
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

/** This scenario changes the credential with every attempt. The history keeps no secrets to compare. */
export const CREDENTIAL_SCENARIO = "other-credential";

export function hasOtherCredential(one: Recorded, other: Recorded): boolean {
  const { scenario, operation } = one.attempt;
  if (scenario !== CREDENTIAL_SCENARIO || operation !== other.attempt.operation) return false;
  return Math.abs(numberOf(other) - numberOf(one)) === 1;
}

/** Attempts are numbered in the sequence of the plan: `other-credential#2` is the second one. */
function numberOf({ attempt: { id } }: Recorded): number {
  return Number(/\d+$/.exec(id)?.[0]);
}

/** The time from the start of one attempt to the start of the other, in words. */
export function apart(one: Recorded, other: Recorded): string {
  return `${Math.round((other.invokedAt - one.invokedAt) / 1_000)} ms`;
}
