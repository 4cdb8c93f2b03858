/**
 * Checks the reuse of a key with a different payload. The second request must not get the first response, and its error
 * must not reveal data of the first request.
 */

import { weighed } from "../../../model/judging/harm.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  type Proof,
  undocumented,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
} from "../../../model/run/invariant.ts";
import { saySame } from "../../../model/run/response-values.ts";
import {
  hasResponse,
  isAccepted,
  isConflict,
  isMarkedReplay,
  isMismatch,
  isServerError,
  isTurnedAway,
  isValidationError,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import { type Contract, matchesAny, patternsText } from "../../../model/target/contract.ts";
import { isNeutral } from "../../../model/target/harm-only.ts";
import { excerpt, excerptAround } from "../../../model/target/operation.ts";
import { hasOwnEffect } from "../evidence/effects/own-effect.ts";
import { alwaysFails, isSwallowed } from "../evidence/keys/key-controls.ts";
import { carries, hasOrdinaryKey, isAfter, ownerOf } from "../evidence/keys/key-group.ts";
import { contractFlagFor } from "../evidence/keys/mismatch-advice.ts";
import { isClearChange, isToldApart } from "../evidence/keys/told-apart.ts";
import { DistinguishableBodies } from "../evidence/responses/distinguishable-bodies.ts";
import { showsSameResult } from "../evidence/responses/same-result.ts";

export const noReplayAcrossMismatch = {
  id: "no-replay-across-mismatch",
  level: "must",
  statement: "A request that reuses a key with a different payload is refused, and sees no data of the first request",

  check(history: History): Verdict {
    const { fingerprint, mismatch } = history.contract;
    if (fingerprint === "none") {
      return excusedSkip("by the contract only the key counts, not the payload", "not-promised");
    }
    const bodies = new DistinguishableBodies(history);
    const violations: Violation[] = [];
    let checked = 0;
    let reused: Recorded | undefined;
    for (const group of history.groups) {
      // A key with only one kind of request has no other payload to check.
      if (group.kinds.length < 2 || !hasOrdinaryKey(group)) continue;
      const owner = ownerOf(history, group);
      if (owner === null) continue;
      const result = judged(history, group, owner, bodies);
      checked += result.checked;
      reused ??= result.unjudged;
      if (result.violation) violations.push(result.violation);
    }
    if (checked === 0 && mismatch === "undocumented") return undocumented("the response to a payload mismatch");
    const verdict = verdictOf(checked, violations, nothingJudged(history, reused));
    return verdict.result === "skip" && reused && isValidationError(history, reused)
      ? { ...verdict, isLasting: true }
      : verdict;
  },
} as const satisfies Invariant;

function nothingJudged(history: History, reused: Recorded | undefined): string {
  if (reused === undefined) return "no valid request with a different payload got a response under a used key";
  const found = `${name(reused)} reused a key with a different payload, but its response`;
  const flag = contractFlagFor(history, reused);
  return isValidationError(history, reused)
    ? `${found} is that of an invalid request. If the service refuses a mismatch that way, ${flag ? `use ${flag}` : "name it in `contract.mismatch`"}`
    : `${found} does not show whether the payloads were compared`;
}

/** Checks the attempts that reuse one key with a different payload. Stops at the first violation. */
function judged(
  history: History,
  group: KeyGroup,
  owner: RecordedResponse,
  bodies: DistinguishableBodies,
): { readonly checked: number; readonly violation: Violation | null; readonly unjudged?: Recorded | undefined } {
  let checked = 0;
  let unjudged: Recorded | undefined;
  for (const other of withinRetention(history.contract, group)) {
    if (other.attempt.fingerprint === owner.attempt.fingerprint || !hasResponse(other)) continue;
    const found = leak(history, owner, other) ?? treatment(history, group, owner, other, bodies);
    if (found === "unjudged") {
      if (other.attempt.payload.kind !== "invalid") unjudged ??= other;
      continue;
    }
    checked += 1;
    if (found !== "right") return { checked, violation: violation([owner, other], found) };
  }
  return { checked, violation: null, unjudged };
}

/**
 * Finds a data leak: the error response to `other` contains a marker that only the key's first request (`owner`) sent.
 */
function leak(history: History, owner: RecordedResponse, other: RecordedResponse): Proof | null {
  const { reference } = owner.attempt;
  const { text } = other.outcome.body;
  if (history.contract.mismatch === "undocumented") return null;
  if (isAccepted(history, other) || !text.includes(reference) || carries(other.attempt, reference)) return null;
  return {
    kind: "foreign-response",
    message:
      `the response to ${name(other)} reveals ${reference}, which only ${name(owner)} had sent, with the same key ` +
      "and a different payload",
    expected: "an error that shows nothing of the other payload",
    actual: excerptAround(text, reference),
  };
}

function treatment(
  history: History,
  group: KeyGroup,
  owner: RecordedResponse,
  other: RecordedResponse,
  bodies: DistinguishableBodies,
): "right" | "unjudged" | Proof {
  const { contract } = history;
  if (mayBeTheSame(contract, owner, other) || !isToldApart(history, other)) return "unjudged";
  if (isAccepted(history, other)) {
    if (isOwnersResponse(history, owner, other, bodies)) return wrongResponse(owner, other);
    if (contract.mismatch !== "undocumented") return notRefused(history, owner, other, "succeeded");
    if (!isHarmless(history, owner, other)) return "unjudged";
    if (isSwallowed(history, owner, other)) return droppedRequest(owner, other);
    return bodies.tellsExecutionsApart(owner) || haveOwnEffects(history, owner, other) ? "right" : "unjudged";
  }
  if (contract.mismatch === "undocumented") {
    if (!isHarmless(history, owner, other)) return "unjudged";
    if (!isServerError(other)) return "right";
    return alwaysFails(history, group, owner, other) ? endlessError(owner, other) : "unjudged";
  }
  // Skips an attempt that ended before the successful request was sent, because the key was not yet bound to that
  // payload.
  if (other.completedAt <= owner.invokedAt) return "unjudged";
  if (isMismatch(contract, other)) return "right";
  return isAfter(other, owner) ? treatmentAfter(history, owner, other) : treatmentInFlight(history, owner, other);
}

/** Without a promise, a response that is no replay may be right. Only a request after the first could get a replay. */
function isHarmless({ contract }: History, owner: RecordedResponse, other: RecordedResponse): boolean {
  return isNeutral(contract) && isAfter(other, owner) && !isTurnedAway(other);
}

/** Whether the request with a different payload got a replay of the first request's response. */
function isOwnersResponse(
  history: History,
  owner: RecordedResponse,
  other: RecordedResponse,
  bodies: DistinguishableBodies,
): boolean {
  // In a race, either request may have got the other's result.
  if (!isAfter(other, owner))
    return history.contract.mismatch === "undocumented" && showsSameResult(history, owner, other);
  if (isMarkedReplay(history.contract, other) === true || showsSameResult(history, owner, other)) return true;
  return bodies.tellsExecutionsApart(owner) && saySame(owner.outcome.body, other.outcome.body);
}

function wrongResponse(owner: RecordedResponse, other: RecordedResponse): Proof {
  return {
    ...weighed("foreign-response"),
    permit: "contract.fingerprint: none",
    message:
      `${name(other)} reused the key of ${name(owner)} with a different payload ` +
      "and got the response of that request",
    expected: "its own response, or a refusal",
    actual: `${other.outcome.status} ${excerpt(other.outcome.body.text)}`,
  };
}

function haveOwnEffects(history: History, owner: Recorded, other: Recorded): boolean {
  const haveTwoMarkers = owner.attempt.reference !== other.attempt.reference;
  return haveTwoMarkers && hasOwnEffect(history, owner) && hasOwnEffect(history, other);
}

function droppedRequest(owner: RecordedResponse, other: RecordedResponse): Proof {
  return {
    ...wrongResponse(owner, other),
    message:
      `${name(other)} reused the key of ${name(owner)} with a different payload and got a success, but had no effect. ` +
      "With a new key, that payload has one",
  };
}

function endlessError(owner: RecordedResponse, other: RecordedResponse): Proof {
  return {
    ...weighed("not-refused", { retriesFail: true }),
    message:
      `${name(other)} reused the key of ${name(owner)} with a different payload and got a server error at each try, ` +
      "although that payload succeeds with a new key",
    expected: "a refusal such as 422, because a client retries a server error",
    actual: `${other.outcome.status} ${excerpt(other.outcome.body.text)}`,
  };
}

/**
 * Whether the service may treat both payloads as equal. If the contract does not say which fields are compared, they
 * certainly differ only if all fields changed. Without a published contract, nothing warns the client that a field is
 * not compared, so one changed outcome field is enough.
 */
function mayBeTheSame(contract: Contract, ...both: readonly Recorded[]): boolean {
  if (contract.fingerprint !== "undocumented") return false;
  const payloads = both.map(({ attempt }) => attempt.payload);
  if (payloads.some(({ kind }) => kind === "other")) return false;
  return !isNeutral(contract) || !(payloads.some(isClearChange) || payloads.every(({ kind }) => kind === "pair"));
}

function treatmentAfter(history: History, owner: RecordedResponse, other: RecordedResponse): "unjudged" | Proof {
  if (isConflict(history.contract, other) || saysNothing(history, other)) return "unjudged";
  return notRefused(history, owner, other, "was not refused as a mismatch");
}

function treatmentInFlight(
  history: History,
  owner: RecordedResponse,
  other: RecordedResponse,
): "right" | "unjudged" | Proof {
  const { contract } = history;
  const { mismatchInFlight } = contract;
  if (mismatchInFlight !== "undocumented" && matchesAny(mismatchInFlight, other.outcome)) return "right";
  if (isConflict(contract, other)) return "right";
  if (mismatchInFlight === "undocumented" || saysNothing(history, other)) return "unjudged";
  return notRefused(history, owner, other, "was not refused as a mismatch while that request was in flight");
}

/**
 * Whether the request may have failed before its payload was compared, as with a server error, a rate limit, or a
 * validation error.
 */
function saysNothing(history: History, other: Recorded): boolean {
  return isServerError(other) || isTurnedAway(other) || isValidationError(history, other);
}

function notRefused({ contract }: History, owner: RecordedResponse, other: RecordedResponse, what: string): Proof {
  const { mismatch, mismatchInFlight } = contract;
  const patterns = [
    ...(mismatch === "undocumented" ? [] : mismatch),
    ...(isAfter(other, owner) || mismatchInFlight === "undocumented" ? [] : mismatchInFlight),
  ];
  return {
    kind: "not-refused",
    message: `${name(other)} reused the key of ${name(owner)} with a different payload and ${what}`,
    expected: patternsText(patterns),
    actual: `${other.outcome.status} ${excerpt(other.outcome.body.text)}`,
  };
}
