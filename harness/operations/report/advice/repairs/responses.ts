/** Repairs for a retry that gets a wrong response, although the operation took effect once. */

import { isConflict, isMismatch, isRejected, name } from "../../../../model/run/responses.ts";
import { excerpt } from "../../../../model/target/operation.ts";
import { bodyOf, isBefore, isSameRequest, isSameResponse, overlap, statusOf } from "../attempts.ts";
import { effectsFact, type Pair } from "../executions.ts";
import type { Incident } from "../incident.ts";
import { keyChangeBy } from "../key-steps.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted } from "../statements.ts";

export const replayFirstResponse: Repair = {
  id: "replay-first-response",
  title: "send every retry the first response, unchanged",
  code: "status, headers, body",
  text: "Store the status, the promised headers, and the whole body as the first request got them. Never overwrite them, and replay those. Store a body before compression, or together with its Content-Encoding.",
  statement: "last-write",
  evidence(incident) {
    const pair = replayed(incident);
    if (pair === null) return refusedAsRepeat(incident) ?? refusedAtFirst(incident);
    const [whole, part] = [bodyOf(pair[0]), bodyOf(pair[1])];
    const isCut = part !== "" && part !== whole && whole.startsWith(part);
    const fact = isCut
      ? `${name(pair[1])} got only the first ${part.length} characters of the body of ${name(pair[0])}.`
      : `${incident.violation.message}.`;
    return { facts: [fact, effectsFact(incident)], attempts: pair };
  },
};

/**
 * Matches the body of a refusal by a business rule. Many services use the same status for key conflicts and mismatches,
 * so only the body tells them apart.
 */
const BUSINESS_RULE = /funds|balance|quota|limit|stock|credit|already.exists/i;
const KEY_RULE = /idempoten|key|progress|flight|duplicate(?!.*already.exists)/i;

export const keyBeforeBusinessRules: Repair = {
  id: "key-before-business-rules",
  title: "decide about a duplicate by its key, before any business rule",
  code: "claim or look up the key; only then check funds, quota, and uniqueness",
  text: "A business rule cannot tell a duplicate from a second operation. A duplicate gets the first response, or is told to wait while the first request runs.",
  recipe: { without: ["fault", "other-request"] },
  evidence(incident) {
    const {
      history,
      witnesses,
      attempts,
      successes: [success],
      first,
      faults,
    } = incident;
    const refused = witnesses.find((one) => isRejected(history, one));
    if (success === undefined || refused === undefined || faults.length > 0) return null;
    if (isBefore(refused, success) || !attempts.every((one) => isSameRequest(first, one))) return null;
    const facts = [
      `${name(success)} succeeded.`,
      `${name(refused)} had the same key and payload, and was refused: ${excerpt(bodyOf(refused))}`,
    ];
    const hasKeyStatus = [isMismatch, isConflict].some((is) => is(history.contract, refused));
    const isAboutKey = KEY_RULE.test(bodyOf(refused)) || (hasKeyStatus && !BUSINESS_RULE.test(bodyOf(refused)));
    return isAboutKey || [401, 429].includes(statusOf(refused) ?? 0) ? null : { facts, attempts: [success, refused] };
  },
};

export const refusalKeepsRecord: Repair = {
  id: "refusal-keeps-record",
  title: "leave the record of a key unchanged when you refuse another request",
  code: "update idempotency_keys … where key = $1 and token = $2 and state <> 'completed'",
  text: "Only the request that holds the claim may change the record of a key.",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence(incident) {
    const { history, attempts, first, last, successes, controls } = incident;
    const other = attempts.find((one) => isBefore(first, one) && isBefore(one, last) && isRejected(history, one));
    const write = other && !isSameRequest(first, other) ? keyChangeBy(incident, other) : undefined;
    if (other !== undefined && write !== undefined && successes.includes(first)) {
      const fact = `${name(other)} was refused, but changed the record of the key with ${quoted(write)}.`;
      return { facts: [fact], attempts: [first, other, last] };
    }
    if (!successes.includes(first) || !isSameRequest(first, last) || !isRejected(history, last)) return null;
    if (controls.refusesPlainRetries() || successes.some((one) => !isSameResponse(first, one))) return null;
    const refused = attempts.find((one) => isBefore(one, last) && isSameResponse(one, last));
    const isElsewhere = attempts.some(({ attempt }) => attempt.replica !== first.attempt.replica);
    const control = controls.harmlessRetry(first.attempt.endpoint, isElsewhere);
    if (refused === undefined || control === undefined || isSameRequest(first, refused)) return null;
    return {
      facts: [
        `${name(refused)} sent another request with the key of ${name(first)}.`,
        `Then ${name(last)} repeated the original, and got the same refusal.`,
        `Another retry, ${name(control)}, succeeded.`,
      ],
      attempts: [first, refused, last],
    };
  },
};

/** Detects a service that recognises the key, but has no response to replay. */
function refusedAsRepeat(incident: Incident): Evidence | null {
  const { history, attempts, first, last, successes, effects, faults, controls } = incident;
  if (effects?.length !== 1 || faults.length > 0 || !successes.includes(first) || !isBefore(first, last)) return null;
  const neverReplays = controls.harmlessRetry(first.attempt.endpoint, false) === undefined;
  if (!neverReplays || !attempts.every((one) => isSameRequest(first, one))) return null;
  if (!isRejected(history, last) || !KEY_RULE.test(bodyOf(last))) return null;
  const fact = `${name(first)} had succeeded, and its retry ${name(last)} was refused: ${excerpt(bodyOf(last))}`;
  return { facts: [fact, effectsFact(incident)], attempts: [first, last] };
}

/** Detects a response that becomes available for replay only some time after it was sent. */
function refusedAtFirst({ history, attempts, first, last, successes, faults }: Incident): Evidence | null {
  if (faults.length + history.faults.length > 0 || !successes.includes(first) || !isBefore(first, last)) return null;
  if (!isRejected(history, last) && !isConflict(history.contract, last)) return null;
  if (statusOf(last) === 429 || attempts.some((one) => !isSameRequest(first, one) || overlap(one, last))) return null;
  const replay = successes.find((one) => one !== first && isSameResponse(first, one));
  if (replay === undefined || !isBefore(last, replay)) return null;
  return {
    facts: [
      `${name(first)} had succeeded, and its retry ${name(last)} was refused: ${excerpt(bodyOf(last))}`,
      `A later retry, ${name(replay)}, got the first response.`,
    ],
    attempts: [first, last, replay],
    text: "A retry that comes right after the response does not find it yet. Store the response with its key, and wait for that write, before you send it. Read it from the store that took the write.",
  };
}

/** Returns the original attempt and its retry, if both succeeded and the operation took effect once. */
function replayed({ witnesses: [first], last, successes, effects, faults }: Incident): Pair | null {
  if (first === undefined || first === last || effects?.length !== 1 || faults.length > 0) return null;
  return successes.includes(first) && successes.includes(last) && isSameRequest(first, last) ? [first, last] : null;
}
