/**
 * Relations between the attempts of one key: which one owns the key, which came later, and which ran alone. Invariants
 * that compare attempts rely on these, so a mistake here causes a false alarm.
 */

import { grouped } from "../../../core/grouped.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { hasOutlivedLease } from "../../../model/run/retry-policy.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { faultReach } from "../excuses/fault-reach.ts";
import { oncePerHistory } from "../once.ts";
import { firstSuccess, hasResponse, type RecordedResponse, withinRetention } from "../responses/responses.ts";
import { keyText } from "./key-scope.ts";

/**
 * The owner of a key: the attempt whose success was received first, within retention. From then on the key belongs to
 * its request.
 */
export function ownerOf(history: History, group: KeyGroup): RecordedResponse | null {
  const owners = ownersIn(history);
  const known = owners.get(group);
  if (known !== undefined) return known;
  const owner = firstSuccess(history, withinRetention(history.contract, group));
  owners.set(group, owner);
  return owner;
}

const ownersIn = oncePerHistory((): Map<KeyGroup, RecordedResponse | null> => new Map());

/** True if `recorded` was sent after the owner's response arrived. Equal times prove no order. */
export function isAfter(recorded: Recorded, owner: Recorded): boolean {
  return recorded.invokedAt > owner.completedAt;
}

/**
 * The group's first attempt, if no other attempt can explain its response: it finished before the second was sent and
 * before its lease ended. Under a fault the result is null, because the target may have retried and found its own work.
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

/** Groups by normalized key, including malformed keys. */
export const groupsByKey = oncePerHistory(
  ({ contract, groups }): ReadonlyMap<string, readonly KeyGroup[]> =>
    grouped(groups, ({ key }) => keyAsTaken(contract, key)),
);

/** Groups with an ordinary key that no other group uses. */
export const groupsWithOwnKey = oncePerHistory((history): readonly KeyGroup[] => {
  const own: KeyGroup[] = [];
  for (const [group, ...others] of groupsByKey(history).values()) {
    if (group !== undefined && others.length === 0 && hasOrdinaryKey(group)) own.push(group);
  }
  return own;
});

/** Did the request itself carry this text, so that a response may repeat it? */
export function carries({ request, reference, key }: Attempt, text: string): boolean {
  return (
    reference.includes(text) ||
    request.body.includes(text) ||
    request.path.includes(text) ||
    key?.includes(text) === true
  );
}
