/**
 * What a response means under a contract. The same status has different meanings: 409 is "in progress" in one API and
 * "different payload" in another. So each question has its own function, and an invariant calls the one that fits its
 * situation.
 */

import { type Contract, matchesAny, matchesPromise } from "../target/contract.ts";
import { meantStatus } from "../target/inner-error.ts";
import { type Meaning, meaningOf } from "../target/meaning.ts";
import { describe, type Responded } from "../target/operation.ts";
import { INVALID_STATUSES } from "../target/target-operation.ts";
import { isKeyCheck } from "./contract-checks.ts";
import type { EndpointFacts } from "./event.ts";
import type { History, KeyGroup, Recorded } from "./history.ts";
import { isOfJourneys } from "./run-kind.ts";
import { RETENTION_END_SHARE, UNANSWERED_WORK_MS } from "./tolerances.ts";

/** A recorded attempt that got a response. */
export type RecordedResponse = Recorded & { readonly outcome: Responded };

/**
 * Default facts for the routes of a journey, which are not known when the run begins. Each trial stores what its
 * responses meant.
 */
const OF_A_JOURNEY: EndpointFacts = {
  success: [200, 201, 202, 204, 301, 302, 303, 307, 308],
  invalidStatus: [],
  answer: null,
  slowMs: null,
  writes: [],
  isDownstream: false,
};

/** The facts for the contract checks of a journey's route. They match the defaults of an operation. */
const OF_A_KEYED_ROUTE: EndpointFacts = {
  ...OF_A_JOURNEY,
  success: [200, 201, 202, 204],
  invalidStatus: [...INVALID_STATUSES],
};

export function hasResponse(recorded: Recorded): recorded is RecordedResponse {
  return recorded.outcome.kind === "responded";
}

export function endpointOf(history: History, recorded: Recorded): EndpointFacts {
  const { run } = history;
  const facts =
    run.endpoints[recorded.attempt.endpoint] ?? (isOfJourneys(run) ? routeOf(history, recorded) : undefined);
  if (facts === undefined) throw new Error(`the history does not describe the endpoint ${recorded.attempt.endpoint}`);
  return facts;
}

/**
 * Chooses the facts for a journey's request. A redirect is a form's success. A changed field is never invalid, because
 * it uses a value that the route has accepted.
 */
function routeOf(history: History, { attempt, outcome }: Recorded): EndpointFacts {
  const isRedirect = outcome.kind === "responded" && outcome.status >= 300 && outcome.status < 400;
  return isKeyCheck(history) && !isRedirect && attempt.payload.kind !== "changed" ? OF_A_KEYED_ROUTE : OF_A_JOURNEY;
}

/** The endpoint's own contract, if any. In a load test, deliveries and keyless operations have their own. */
export function ownContractOf({ run }: History, { attempt }: Recorded): Contract | undefined {
  const facts = run.endpoints[attempt.endpoint];
  return facts?.deliveryContract ?? facts?.keylessContract;
}

export function contractFor(history: History, recorded: Recorded): Contract {
  return ownContractOf(history, recorded) ?? history.contract;
}

/** Interprets the attempt's response under the contract and the settings of its endpoint. */
export function meaningIn(history: History, recorded: RecordedResponse): Meaning {
  return meaningOf(contractFor(history, recorded), endpointOf(history, recorded), recorded.outcome);
}

/** Whether the attempt got a response that counts as a success. */
export function isSuccess(history: History, recorded: Recorded): recorded is RecordedResponse {
  return recorded.succeededIn?.(history, meansSuccess) ?? meansSuccess(history, recorded);
}

function meansSuccess(history: History, recorded: Recorded): boolean {
  if (!hasResponse(recorded)) return false;
  const { success, refused } = meaningIn(history, recorded);
  // One error status may mean both "already done" and "invalid". For an invalid request, it counts as a refusal.
  return success && !(refused && recorded.attempt.payload.kind === "invalid" && recorded.outcome.status >= 400);
}

/**
 * Whether the attempt got the contract's "in progress" response, meaning that another request with its key is running.
 */
export function isConflict(contract: Contract, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && matchesPromise(contract, contract.inFlight.answers, recorded.outcome);
}

/** Whether the attempt got the contract's response for a key that was used with another payload. */
export function isMismatch(contract: Contract, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && matchesPromise(contract, contract.mismatch, recorded.outcome);
}

/**
 * Whether the response is a success and not a payload mismatch. Some APIs report a mismatch with a success status and
 * an error body.
 */
export function isAccepted(history: History, responded: Recorded): boolean {
  return isSuccess(history, responded) && !isMismatch(history.contract, responded);
}

/**
 * Whether the contract defines this response as "in progress" or as a payload mismatch. That overrides the usual
 * meaning of its status.
 */
export function isConflictOrMismatch(contract: Contract, recorded: Recorded): boolean {
  return isConflict(contract, recorded) || isMismatch(contract, recorded);
}

export function isServerError(recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && meantStatus(recorded.outcome) >= 500;
}

/**
 * Whether the attempt got the contract's response to a malformed or missing key. That counts as a refusal with any
 * status.
 */
export function isKeyRefused({ key }: Contract, { attempt, outcome }: Recorded): boolean {
  if (outcome.kind !== "responded") return false;
  return (
    (attempt.malformed !== null && isPromisedBy(key.malformed, outcome)) ||
    (attempt.key === null && isPromisedBy(key.missing, outcome))
  );
}

function isPromisedBy(answers: Contract["key"]["missing"], outcome: Responded): boolean {
  return typeof answers !== "string" && matchesAny(answers, outcome);
}

/** The statuses that come from authentication, a rate limit, or a gateway, and not from the idempotency code. */
const TURNED_AWAY: readonly number[] = [401, 429, 502, 503, 504];

/** Whether the request was refused before its key was checked. */
export function isTurnedAway(recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && TURNED_AWAY.includes(meantStatus(recorded.outcome));
}

/** Whether the request was refused, by its status or by an error body with a success status. */
export function isRejected(history: History, recorded: Recorded): recorded is RecordedResponse {
  const hasSucceeded: boolean = isSuccess(history, recorded);
  if (!hasResponse(recorded) || hasSucceeded) return false;
  const status = meantStatus(recorded.outcome);
  if (status >= 400) return status < 500;
  const { conflict, mismatch, refused } = meaningIn(history, recorded);
  return conflict || mismatch || refused;
}

/** Whether the request was rejected as invalid. */
export function isValidationError(history: History, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && meaningIn(history, recorded).refused;
}

/** Whether the response has the contract's replay header. Null if the contract defines no such header. */
export function isMarkedReplay(contract: Contract, responded: RecordedResponse): boolean | null {
  const { marker } = contract.replay;
  if (marker === null) return null;
  return responded.outcome.headers[marker.header.toLowerCase()]?.toLowerCase() === marker.value.toLowerCase();
}

/** Returns the attempt whose successful response arrived first, or null. */
export function firstSuccess(history: History, attempts: readonly Recorded[]): RecordedResponse | null {
  return firstCompleted(attempts, (one) => isSuccess(history, one));
}

export function firstCompleted(
  attempts: readonly Recorded[],
  isWanted: (recorded: Recorded) => recorded is RecordedResponse,
): RecordedResponse | null {
  let first: RecordedResponse | null = null;
  for (const one of attempts) {
    if (isWanted(one) && (first === null || one.completedAt < first.completedAt)) first = one;
  }
  return first;
}

/**
 * Returns the attempts that finished before the key could expire, measured from the first attempt. Returns all attempts
 * if the retention is undocumented.
 */
export function withinRetention(
  contract: Contract,
  group: Pick<KeyGroup, "attempts"> & Partial<Pick<KeyGroup, "lastAt">>,
): readonly Recorded[] {
  const first = group.attempts[0];
  if (first === undefined || contract.retentionMs === "undocumented") return group.attempts;
  const end = first.invokedAt + contract.retentionMs * 1000;
  const earlyEnd = end - Math.min(UNANSWERED_WORK_MS, contract.retentionMs * RETENTION_END_SHARE) * 1000;
  const isWithin = ({ completedAt, invokedAt, outcome }: Recorded): boolean =>
    (completedAt === Infinity ? invokedAt : completedAt) < (outcome.kind === "indeterminate" ? earlyEnd : end);
  // Fast path: usually all attempts are within the retention.
  return (group.lastAt ?? Infinity) < earlyEnd ? group.attempts : group.attempts.filter(isWithin);
}

/** Whether the contract requires that an expired key starts a new operation. */
export function isAlwaysNewAgain({ afterRetention }: Contract): boolean {
  return afterRetention !== "undocumented" && afterRetention.every((one) => one === "new");
}

/** Formats an attempt for a message: `a12 (201)`. */
export function name(recorded: Recorded): string {
  return `${recorded.attempt.id} (${describe(recorded.outcome)})`;
}

const NAMED_MAX = 8;

/** Formats the first few attempts for a message, and counts the rest. */
export function names(attempts: readonly Recorded[]): string {
  const more = attempts.length > NAMED_MAX ? `, and ${attempts.length - NAMED_MAX} more` : "";
  return `${attempts.slice(0, NAMED_MAX).map(name).join(", ")}${more}`;
}

/** Whether the request got a 2xx or a redirect that is not a refusal. */
export function hasSucceeded(history: History, request: Recorded): boolean {
  const { outcome } = request;
  return outcome.kind === "responded" && outcome.status < 400 && !wasRefused(history, request);
}

/** Whether the request got a 4xx, or a response that its operation lists under `refused`. */
export function wasRefused(history: History, request: Recorded): boolean {
  const { outcome } = request;
  if (outcome.kind !== "responded" || outcome.status >= 500) return false;
  return outcome.status >= 400 || isValidationError(history, request);
}
