/** Finds acknowledged operations, and how many effects they must have. */

import { grouped } from "../../../../core/grouped.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { endpointOf, isAlwaysNewAgain, isSuccess } from "../../../../model/run/responses.ts";
import { AFTER_RETENTION_MS } from "../../../../model/run/tolerances.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import type { Attempt, Micros } from "../../../../model/target/operation.ts";
import { isAfter } from "../keys/key-group.ts";
import { operationIdentity } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";
import { promisesEffect } from "./jobs.ts";

export interface Acknowledged {
  /** The first successful attempt of each operation that needs its own effect. */
  readonly witnesses: Recorded[];
  /** The effects may have any of these markers. */
  readonly references: Set<string>;
}

/** The operations that were acknowledged with one key, and when the last of them ended. */
interface Use {
  readonly acknowledged: Acknowledged;
  usedUntil: Micros;
}

/**
 * Collects the successful operations by marker. Operations with the same key count as one unless the contract promises
 * to separate them, because the service may treat the second as a retry. This applies to:
 * - users that may share a key scope,
 * - requests that differ only in their marker, which the service need not compare,
 * - different payloads, if only the key counts or mismatches are undocumented.
 *
 * They count separately if the key must have expired in between.
 */
export const acknowledgementsByReference = oncePerHistory((history): ReadonlyMap<string, Acknowledged> => {
  const { contract } = history;
  const byReference = new Map<string, Acknowledged>();
  const uses = new Map<string, Use>();
  const acceptedInvalid = grouped(
    history.attempts.filter((one) => isInvalidRequest(history, one) && isSuccess(history, one)),
    ({ attempt }) => askedBy(contract, attempt),
  );
  for (const { reference, attempts, lastAt } of history.operations) {
    const first = attempts.find(
      (one) =>
        !mayLackMarker(one.attempt) &&
        one.attempt.payload.kind !== "compensated" &&
        isSuccess(history, one) &&
        promisesEffect(history, one),
    );
    if (first === undefined) continue;
    const asked = askedBy(contract, first.attempt);
    // The success may be the replay of an invalid body that the service accepted.
    if (first.attempt.key !== null && acceptedInvalid.get(asked)?.some((one) => !isAfter(one, first))) continue;
    const before = uses.get(asked);
    if (before !== undefined && !isNewAgain(contract, before.usedUntil, first)) {
      before.acknowledged.references.add(reference);
      before.usedUntil = Math.max(before.usedUntil, lastAt);
      continue;
    }
    const known = byReference.get(reference) ?? { witnesses: [], references: new Set([reference]) };
    known.witnesses.push(first);
    byReference.set(reference, known);
    uses.set(asked, { acknowledged: known, usedUntil: lastAt });
  }
  return byReference;
});

/** A receiver also acknowledges an event that it cannot use. That success shows no effect, and excuses no later loss. */
function isInvalidRequest(history: History, one: Recorded): boolean {
  const { payload } = one.attempt;
  return payload.kind === "invalid" && payload.eventOf === undefined && !endpointOf(history, one).deliveryContract;
}

/** A changed or invalid body may have lost the marker that identifies its effect, so its success proves no loss. */
export function mayLackMarker({ payload }: Attempt): boolean {
  return payload.kind === "changed" || payload.kind === "invalid";
}

/** Returns an id that is equal for attempts which the service may treat as duplicates of each other. */
function askedBy(contract: Contract, attempt: Attempt): string {
  const identity = operationIdentity(contract, attempt);
  const { payload } = attempt;
  if ("isFanOut" in payload) return `${identity} at ${attempt.endpoint}`;
  const isPlain = payload.kind === "original" || payload.kind === "spelling";
  return isPlain || !tellsPayloadsApart(contract) ? identity : `${identity} ${JSON.stringify(payload)}`;
}

function tellsPayloadsApart({ fingerprint, mismatch }: Contract): boolean {
  return fingerprint !== "none" && fingerprint !== "undocumented" && mismatch !== "undocumented";
}

/** Whether the key was unused for longer than its retention, so that this attempt must start a new operation. */
function isNewAgain(contract: Contract, usedUntil: Micros, { invokedAt }: Recorded): boolean {
  const { retentionMs } = contract;
  if (retentionMs === "undocumented" || !isAlwaysNewAgain(contract)) return false;
  return invokedAt > usedUntil + (retentionMs + AFTER_RETENTION_MS) * 1000;
}
