/**
 * Decides whether a key is the cause of a lasting error or of a missing effect. A control proves that: the same request
 * with a key of its own, or without one.
 */

import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { isAccepted, isServerError, isTurnedAway } from "../../../../model/run/responses.ts";
import { saysInProgress } from "../../../../model/target/retry-signal.ts";
import { mayLackMarker } from "../effects/acknowledgement.ts";
import { effectCounter } from "../effects/effect-counts.ts";
import { promisesEffect } from "../effects/jobs.ts";
import { hasOwnEffect } from "../effects/own-effect.ts";
import { groupsWithOwnKey, isAfter } from "./key-group.ts";

/**
 * True if, after `owner`, the request of `other` got a server error at least twice, and nothing else. Afterwards, it
 * must succeed with a new key. `group` is the group of `other`.
 */
export function alwaysFails(history: History, group: KeyGroup, owner: Recorded, other: Recorded): boolean {
  const like = ({ attempt: { fingerprint } }: Recorded, since: Recorded) =>
    group.attempts.filter((one) => one.attempt.fingerprint === fingerprint && isAfter(one, since));
  const tries = like(other, owner);
  const last = tries.at(-1);
  if (last === undefined || !areLastingErrors(history, tries)) return false;
  // If the first payload fails too, the key is broken for a different reason.
  const isIntact = !group.attempts.includes(owner) || like(owner, last).some((one) => isAccepted(history, one));
  return isIntact && controlsOf(history, other).some((one) => isAfter(one, last));
}

/** Whether the accepted request `other` has no effect, although it has one with a new key. */
export function isSwallowed(history: History, owner: Recorded, other: Recorded): boolean {
  const { attempt } = other;
  const isOwnMarker = attempt.reference !== owner.attempt.reference && !mayLackMarker(attempt);
  if (!isOwnMarker || effectCounter(history)?.(attempt.reference) !== 0 || !promisesEffect(history, other))
    return false;
  return controlsOf(history, other).some((one) => hasOwnEffect(history, one));
}

/** Finds a success without a key, if each attempt with a key got a server error. */
export function successOnlyWithoutKey(history: History): Recorded | undefined {
  const keyed = history.attempts.filter(({ attempt }) => attempt.key !== null);
  if (!areLastingErrors(history, keyed)) return undefined;
  return history.attempts.find((one) => one.attempt.key === null && isAccepted(history, one));
}

/** The accepted attempts that differ from `other` only in their key and their marker. */
function controlsOf(history: History, other: Recorded): readonly Recorded[] {
  const requestOf = ({ attempt: { caller, endpoint, query, payload } }: Recorded): string =>
    JSON.stringify([caller, endpoint, query, payload]);
  return groupsWithOwnKey(history)
    .flatMap(({ key, attempts: [first] }) => (first && key !== other.attempt.key ? first : []))
    .filter((one) => requestOf(one) === requestOf(other) && isAccepted(history, one));
}

function areLastingErrors({ faults, otherFaults }: History, tries: readonly Recorded[]): boolean {
  return faults.length === 0 && otherFaults.length === 0 && tries.length > 1 && tries.every(isLastingError);
}

function isLastingError(one: Recorded): boolean {
  const isBusy: boolean = isTurnedAway(one);
  return isServerError(one) && !isBusy && !saysInProgress(one.outcome);
}
