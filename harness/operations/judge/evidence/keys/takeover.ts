/**
 * Finds lease takeovers. In a takeover, a fault pauses, kills, or delays the request that holds a key. Other attempts
 * first get "in progress", and then one of them succeeds.
 */

import { grouped } from "../../../../core/grouped.ts";
import type { Effect } from "../../../../model/run/event.ts";
import type { FaultWindow, History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import {
  isConflict,
  isMismatch,
  isSuccess,
  type RecordedResponse,
  withinRetention,
} from "../../../../model/run/responses.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { isRemembered } from "../effects/reference-use.ts";
import { oncePerHistory } from "../once.ts";
import { countUntil } from "../spans.ts";
import { ownGroups, requestOf } from "./key-scope.ts";

export interface Takeover {
  readonly group: KeyGroup;
  readonly window: FaultWindow;
  readonly kind: HeldUp;
  /** The attempts that the fault hit in flight. One of them held the key. */
  readonly holders: readonly Recorded[];
  /** The attempt that took over: the first other attempt to succeed during the fault. */
  readonly taker: RecordedResponse;
  /** All successes of the same request during the fault, starting with `taker`. */
  readonly successes: readonly RecordedResponse[];
  /** The last snapshot of the effects after `taker` succeeded, while the original request was still paused. */
  readonly observed: Reading | null;
}

/**
 * What the fault does to the request that holds the key. A paused or delayed request resumes, but a killed or hung one
 * does not.
 */
type HeldUp = "paused" | "killed" | "hung" | "delayed";

function kindOf({ fault }: FaultWindow): HeldUp | null {
  switch (fault) {
    case "pause-replica":
      return "paused";
    case "kill-replica":
      return "killed";
    case "hang":
      return "hung";
    case "delay":
      return "delayed";
    default:
      return null;
  }
}

/** A snapshot that includes the effects. */
interface Reading {
  readonly at: Micros;
  readonly effects: ReadonlyMap<string, readonly Effect[]>;
}

export const takeoversOf = oncePerHistory((history): readonly Takeover[] => {
  const places = windowsByPlace(history.faults);
  if (places.size === 0) return [];
  const readings = history.observations.flatMap(({ at, effects }) => (effects === null ? [] : { at, effects }));
  return ownGroups(history).flatMap((group) => {
    const windows = new Set(group.attempts.flatMap((one) => windowsOver(places, one)));
    return [...windows].flatMap((window) => takeoverIn(history, group, window, readings) ?? []);
  });
});

/**
 * Whether killed requests left no claim on their keys: a retry always succeeded before the lease could expire. This
 * happens if the claim and the effect are in one transaction, which the database rolls back after the kill.
 */
export function leaveNothing(history: History): boolean {
  const { contract, faults } = history;
  const kills = faults.filter((window) => kindOf(window) === "killed");
  if (kills.length === 0) return false;
  const lease = contract.leaseMs === "undocumented" ? 0 : contract.leaseMs * 1000;
  let isSeen = false;
  for (const { attempts } of ownGroups(history)) {
    const holder = attempts.find((one) => kills.some((window) => wasStopped(window, one)));
    if (holder === undefined) continue;
    isSeen = true;
    const isServed = attempts.some((one) => isSuccess(history, one) && one.completedAt < holder.invokedAt + lease);
    if (!isServed) return false;
  }
  return isSeen;
}

/** The target of a fault: a replica (number) or an operation (string). */
type Place = number | string;

/** Groups the faults by replica or operation, in order of time. */
function windowsByPlace(faults: readonly FaultWindow[]): ReadonlyMap<Place | null, readonly FaultWindow[]> {
  const placed = faults.filter((window) => placeOf(window) !== null).sort((one, other) => one.from - other.from);
  return grouped(placed, placeOf);
}

function placeOf(window: FaultWindow): Place | null {
  switch (kindOf(window)) {
    case "paused":
    case "killed":
      return window.replica;
    case "hung":
    case "delayed":
      return window.operation;
    case null:
      return null;
  }
}

/**
 * Finds the first fault on the attempt's replica, and the first on its operation, that fired while it was in flight.
 */
function windowsOver(
  places: ReadonlyMap<Place | null, readonly FaultWindow[]>,
  { attempt, invokedAt, completedAt }: Recorded,
): readonly FaultWindow[] {
  return [attempt.replica, attempt.operation].flatMap((place) => {
    const own = places.get(place) ?? [];
    const first = own[countUntil(own, invokedAt, ({ from }) => from)];
    return first !== undefined && first.from < completedAt ? [first] : [];
  });
}

function takeoverIn(
  history: History,
  group: KeyGroup,
  window: FaultWindow,
  readings: readonly Reading[],
): Takeover | null {
  const kind = kindOf(window);
  if (kind === null) return null;
  const { contract } = history;
  const attempts = withinRetention(contract, group);
  // A killed or hung request never resumes, so its key can be taken over at any later time.
  const until = kind === "killed" || kind === "hung" ? Infinity : window.until;
  const during = attempts
    .filter(({ completedAt }) => window.from < completedAt && completedAt < until)
    .sort((one, other) => one.completedAt - other.completedAt);
  const taker = during.find((one): one is RecordedResponse => isSuccess(history, one));
  if (taker === undefined || isHeldUp(window, kind, taker)) return null;
  const request = requestOf(contract, taker.attempt);
  const isSame = ({ attempt }: Recorded): boolean => requestOf(contract, attempt) === request;
  const holders = attempts.filter((one) => isSame(one) && wasStopped(window, one));
  // If the key had only one payload, an ambiguous status cannot mean a mismatch.
  const isOne = group.attempts.every(isSame);
  // Tests for proof that the key was held: an attempt that the fault did not stop got "in progress" before `taker` was
  // sent.
  const isEvidence = (one: Recorded): boolean =>
    one.completedAt < taker.invokedAt &&
    isSame(one) &&
    !wasStopped(window, one) &&
    isConflict(contract, one) &&
    (isOne || !isMismatch(contract, one));
  if (holders.length === 0 || !during.some(isEvidence)) return null;
  const successes = during.filter(
    (one): one is RecordedResponse => isSame(one) && isSuccess(history, one) && !isHeldUp(window, kind, one),
  );
  const observed = kind === "paused" ? lastObserved(readings, taker, window) : null;
  return { group, window, kind, holders, taker, successes, observed };
}

/**
 * Whether the fault stalled this attempt. A paused replica stalls all its requests, and other faults stall only those
 * that they hit in flight.
 */
function isHeldUp(window: FaultWindow, kind: HeldUp, one: Recorded): boolean {
  return kind === "paused" ? one.attempt.replica === window.replica : wasStopped(window, one);
}

/**
 * Whether the fault hit the attempt in flight. Such an attempt may have held the key, regardless of its later response.
 */
function wasStopped({ replica, operation, fault, from }: FaultWindow, one: Recorded): boolean {
  const isThere = fault === "hang" || fault === "delay" ? one.attempt.operation === operation : true;
  return (
    isThere &&
    (replica === null || one.attempt.replica === replica) &&
    one.invokedAt < from &&
    one.completedAt > from &&
    one.outcome.kind !== "refused"
  );
}

function lastObserved(readings: readonly Reading[], taker: RecordedResponse, { until }: FaultWindow): Reading | null {
  const last = readings[countUntil(readings, until, ({ at }) => at) - 1];
  return last !== undefined && last.at > taker.completedAt ? last : null;
}

/** Returns the snapshot that was taken during the pause. Null if there is none, or if the key may have expired. */
export function readingOf({ contract }: History, { group, window, observed }: Takeover): Reading | null {
  const [first] = group.attempts;
  if (first === undefined || contract.retentionMs === "undocumented") return observed;
  const isInTime = window.until < first.invokedAt + contract.retentionMs * 1000;
  return isInTime && isRemembered(contract, group) ? observed : null;
}
