/**
 * Relations between the attempts of one key: which one owns the key, which came later, and which ran alone. Invariants
 * that compare attempts rely on these, so a mistake here causes a false alarm.
 */

import { grouped } from "../../../../core/grouped.ts";
import { remembered } from "../../../../core/remembered.ts";
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { firstSuccess, hasResponse, type RecordedResponse, withinRetention } from "../../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../../model/run/retry-policy.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import type { Attempt } from "../../../../model/target/operation.ts";
import { faultReach } from "../excuses/fault-reach.ts";
import { oncePerHistory } from "../once.ts";
import { keyText } from "./key-scope.ts";

/**
 * Returns the key's owner: the attempt whose success arrived first, within the retention. From then on, the key is
 * bound to that request.
 */
export function ownerOf(history: History, group: KeyGroup): RecordedResponse | null {
  return remembered(ownersIn(history), group, () => firstSuccess(history, withinRetention(history.contract, group)));
}

const ownersIn = oncePerHistory((): Map<KeyGroup, RecordedResponse | null> => new Map());

/** True if `recorded` was sent after the owner's response arrived. Equal times prove no order. */
export function isAfter(recorded: Recorded, owner: Recorded): boolean {
  return recorded.invokedAt > owner.completedAt;
}

/**
 * Returns the key's first attempt if it ran alone: it finished before the second was sent, and before its lease
 * expired. Returns null if a fault affected it, because the service may have retried internally and found its own
 * earlier work.
 */
export function loneFirst(history: History, { attempts: [first, second] }: KeyGroup): RecordedResponse | null {
  if (first === undefined || !hasResponse(first) || hasOutlivedLease(history.contract, first)) return null;
  if (faultReach(history).lastTouching(first) !== null) return null;
  return second === undefined || isAfter(second, first) ? first : null;
}

/** False if a key is malformed. A target may treat that as a missing key, or as another key. */
export function hasOrdinaryKey({ kinds }: KeyGroup): boolean {
  return kinds.every(({ malformed }) => malformed === null);
}

/**
 * Normalizes a key as the target may. Whitespace around a header value is not part of it (RFC 9110 section 5.5), and
 * case may be ignored unless the contract says otherwise.
 */
export function keyAsTaken(contract: Contract, key: string): string {
  return keyText(contract, "header" in contract.key.placement ? key.trim() : key);
}

/** Indexes the groups of attempts by normalized key, including malformed keys. */
export const groupsByKey = oncePerHistory(
  ({ contract, groups }): ReadonlyMap<string, readonly KeyGroup[]> =>
    grouped(groups, ({ key }) => keyAsTaken(contract, key)),
);

/** The groups of attempts whose key is well-formed and used by no other group. */
export const groupsWithOwnKey = oncePerHistory((history): readonly KeyGroup[] => {
  const own: KeyGroup[] = [];
  for (const [group, ...others] of groupsByKey(history).values()) {
    if (group !== undefined && others.length === 0 && hasOrdinaryKey(group)) own.push(group);
  }
  return own;
});

/** Whether the request contains this text, so that its response may echo it. */
export function carries({ request, reference, key }: Attempt, text: string): boolean {
  return (
    reference.includes(text) ||
    request.body.includes(text) ||
    request.path.includes(text) ||
    key?.includes(text) === true
  );
}
