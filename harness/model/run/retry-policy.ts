/**
 * The retry policy of a client: how long it waits before a retry, how long it waits for a key, and which responses end
 * the wait. The runner follows these rules, and the judge checks the target against them.
 */

import { type Contract, isStillProcessing, matchesAny, matchesByCode, matchesPromise } from "../target/contract.ts";
import { meantStatus } from "../target/inner-error.ts";
import type { Micros, Outcome } from "../target/operation.ts";
import { saysInProgress, USUAL_CONFLICTS } from "../target/retry-signal.ts";
import type { Recorded } from "./history.ts";
import {
  CLAIM_MS_MAX,
  LEASE_MARGIN_MS,
  LOOK_UP_MS,
  RESOLVE_MARGIN_MS,
  RETRY_AFTER_MAX_MS,
  RETRY_MS,
} from "./tolerances.ts";

/** Returns how long to wait before a retry. `Retry-After` holds seconds or a date (RFC 9110 section 10.2.3). */
export function retryAfterMs(outcome: Outcome, mostMs = RETRY_AFTER_MAX_MS): number {
  const header = outcome.kind === "responded" ? outcome.headers["retry-after"] : undefined;
  if (header === undefined) return RETRY_MS;
  const ms = /^\d+(\.\d+)?$/.test(header) ? Number(header) * 1000 : timeOf(header) - Date.now();
  return Math.min(Number.isFinite(ms) ? Math.max(ms, RETRY_MS) : RETRY_MS, mostMs);
}

/**
 * Parses an HTTP date. The oldest format, `Sun Nov 6 08:49:37 1994`, has no time zone and means UTC (RFC 9110 section
 * 5.6.7).
 */
function timeOf(date: string): number {
  return Date.parse(/ \d{4}$/.test(date) ? `${date} GMT` : date);
}

/**
 * How long a key may stay without a final response. A slow handler can renew its lease, so the longer of `leaseMs` and
 * `slowMs` counts. `slowMs` is null if the handler cannot be slowed down.
 */
export function resolvesWithinMs(leaseMs: number, slowMs: number | null): number {
  return Math.max(leaseMs, slowMs ?? 0) + RESOLVE_MARGIN_MS;
}

/** Whether a key that is locked for this long becomes free while its client still retries. */
export function endsInTime(lastsMs: number): boolean {
  return lastsMs <= CLAIM_MS_MAX + LEASE_MARGIN_MS;
}

/** The longest lease whose expiry a scenario waits for. */
export const LEASE_MS_MAX = 10_000;

export function hasLongLease({ leaseMs }: Contract): boolean {
  return leaseMs !== "undocumented" && leaseMs > LEASE_MS_MAX;
}

/**
 * How long a key's holder stays unavailable if no lease is documented. The retries then show whether the key is free.
 */
const ASSUMED_LEASE_MS = 1_000;

export function assumedLeaseMs({ leaseMs }: Contract): number {
  return leaseMs === "undocumented" ? ASSUMED_LEASE_MS : leaseMs;
}

/**
 * Whether the attempt held the key itself and outlasted its lease, ending in a server error or a timeout. The client
 * then restarts its wait.
 */
export function wasItsOwnTurn(
  contract: Contract,
  tried: Pick<Recorded, "invokedAt" | "completedAt" | "outcome">,
): boolean {
  const { outcome } = tried;
  const isResponse = outcome.kind === "responded" || (outcome.kind === "indeterminate" && outcome.reason === "timeout");
  return hasOutlivedLease(contract, tried) && isResponse && !isFinal(contract, outcome);
}

/** Whether the response is final, so that the client stops retrying. */
export function isFinal(contract: Contract, outcome: Outcome): boolean {
  const isResponse = outcome.kind === "responded" && meantStatus(outcome) < 500;
  return isResponse && !isToldToWait(contract, outcome) && !isThrottled(outcome);
}

/** The statuses for a rate limit (RFC 6585 section 4) and for an overloaded service (RFC 9110 section 15.6.4). */
const THROTTLING: readonly number[] = [429, 503];

/** Whether the response is a 429 or a 503 with `Retry-After`, which tells the client to retry later. */
export function isThrottled(outcome: Outcome): boolean {
  return (
    outcome.kind === "responded" &&
    THROTTLING.includes(meantStatus(outcome)) &&
    outcome.headers["retry-after"] !== undefined
  );
}

/**
 * Whether a retry is still within the retention of its key. A later retry correctly runs as a new operation, so it
 * proves nothing.
 */
export function isRetryInTime({ retentionMs }: Contract, begunAt: Micros, now: Micros): boolean {
  return retentionMs === "undocumented" || now < begunAt + (retentionMs - LOOK_UP_MS) * 1000;
}

export function isToldToWait(contract: Contract, outcome: Outcome): boolean {
  const { inFlight, replay, mismatch } = contract;
  if (outcome.kind !== "responded") return false;
  if (isStillProcessing(contract, outcome)) return true;
  if (matchesAny(contract.failuresByDesign ?? [], outcome) && !saysInProgress(outcome)) return false;
  if (inFlight.answers !== "undocumented") return matchesPromise(contract, inFlight.answers, outcome);
  // Some APIs use a conflict status for a replay or a payload mismatch, so those cases are ruled out.
  const status = meantStatus(outcome);
  const isReplay = matchesAny(replay.statuses, { ...outcome, status }) || matchesByCode(replay.statuses, outcome);
  if (status < 400 || status >= 500 || isReplay) return false;
  if (saysInProgress(outcome)) return true;
  return USUAL_CONFLICTS.includes(status) && !matchesPromise(contract, mismatch, outcome);
}

/**
 * Whether the attempt took at least as long as a lease, so that it may have lost its key. Another process, such as an
 * unseen background job, may then have finished the operation, and the attempt returns that result.
 */
export function hasOutlivedLease(
  { leaseMs }: Contract,
  { invokedAt, completedAt }: Pick<Recorded, "invokedAt" | "completedAt">,
): boolean {
  return leaseMs !== "undocumented" && completedAt - invokedAt >= leaseMs * 1000;
}
