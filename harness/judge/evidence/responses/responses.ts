/**
 * What a response means under a contract. The same status has different meanings: 409 is "in progress" in one API and
 * "different payload" in another. So each question has its own function, and an invariant calls the one that fits its
 * situation.
 */

import { isKeyCheck } from "../../../model/run/contract-checks.ts";
import type { EndpointFacts } from "../../../model/run/event.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { RETENTION_END_SHARE, UNANSWERED_WORK_MS } from "../../../model/run/tolerances.ts";
import { type Contract, matchesAny, matchesPromise } from "../../../model/target/contract.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { type Meaning, meaningOf } from "../../../model/target/meaning.ts";
import { describe, type Responded } from "../../../model/target/operation.ts";
import { INVALID_STATUSES } from "../../../model/target/target-operation.ts";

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
  const { endpoints, groupKinds } = history.run;
  const facts =
    endpoints[recorded.attempt.endpoint] ?? (groupKinds?.includes("journey") ? routeOf(history, recorded) : undefined);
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

/** What the attempt's response means. An attempt without a response means nothing. */
export function meaningIn(history: History, recorded: RecordedResponse): Meaning {
  return meaningOf(contractFor(history, recorded), endpointOf(history, recorded), recorded.outcome);
}

/** Did the target acknowledge the operation? */
export function isSuccess(history: History, recorded: Recorded): recorded is RecordedResponse {
  return recorded.succeededIn?.(history, meansSuccess) ?? meansSuccess(history, recorded);
}

function meansSuccess(history: History, recorded: Recorded): boolean {
  if (!hasResponse(recorded)) return false;
  const { success, refused } = meaningIn(history, recorded);
  // One error status may mean both "already done" and "invalid". For an invalid request, it counts as a refusal.
  return success && !(refused && recorded.attempt.payload.kind === "invalid" && recorded.outcome.status >= 400);
}

/** Was the attempt told that its duplicate is in flight? */
export function isConflict(contract: Contract, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && matchesPromise(contract, contract.inFlight.answers, recorded.outcome);
}

/** Was the attempt told that its key belongs to another payload? */
export function isMismatch(contract: Contract, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && matchesPromise(contract, contract.mismatch, recorded.outcome);
}

/** Some APIs report errors with a success status. Their contracts identify these errors by the body. */
export function isAccepted(history: History, responded: Recorded): boolean {
  return isSuccess(history, responded) && !isMismatch(history.contract, responded);
}

/** The contract gives this response a meaning for the key, so its status does not have the usual one. */
export function isConflictOrMismatch(contract: Contract, recorded: Recorded): boolean {
  return isConflict(contract, recorded) || isMismatch(contract, recorded);
}

export function isServerError(recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && meantStatus(recorded.outcome) >= 500;
}

/** Is this the promised response to a malformed or missing key? It is a refusal, whatever its status. */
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

/** Statuses that a login, a rate limit, or a gateway sends instead of the idempotency layer. */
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

/** Was the request refused for its content? */
export function isValidationError(history: History, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && meaningIn(history, recorded).refused;
}

/** Is the response marked as a replay? Null if the contract names no replay header. */
export function isMarkedReplay(contract: Contract, responded: RecordedResponse): boolean | null {
  const { marker } = contract.replay;
  if (marker === null) return null;
  return responded.outcome.headers[marker.header.toLowerCase()]?.toLowerCase() === marker.value.toLowerCase();
}

/** The earliest acknowledged response of a group, by the time it was received. */
export function firstSuccess(history: History, attempts: readonly Recorded[]): RecordedResponse | null {
  let first: RecordedResponse | null = null;
  for (const recorded of attempts) {
    if (isSuccess(history, recorded) && (first === null || recorded.completedAt < first.completedAt)) first = recorded;
  }
  return first;
}

/**
 * The attempts of a group that are certainly within the retention of its first one: they finished before the record can
 * have expired. All attempts if the retention is undocumented.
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

/** Must an expired key always start a new operation? */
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
