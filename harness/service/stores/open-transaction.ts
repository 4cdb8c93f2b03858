/** What Idemproof needs to notice a transaction that the service never ends, and to go on after it. */

import { messageOf } from "../../core/fail.ts";
import type { RestorableStore } from "../../model/run/store-state.ts";

/** How SQLite, PostgreSQL, and MySQL say that a statement has timed out on a lock. */
const LOCK_TIMEOUT = /database is locked|due to lock timeout|Lock wait timeout exceeded/;

export const END_IT = "Roll it back on each path that does not commit";

/** A store whose statements pass no proxy, so that only a try to write shows an open transaction. */
interface LockedStore extends RestorableStore {
  staysLocked(withinMs: number): Promise<boolean>;
}

export function mayHoldLocks(store: RestorableStore): store is LockedStore {
  return "staysLocked" in store;
}

export function isLockTimeout(error: unknown): boolean {
  return LOCK_TIMEOUT.test(messageOf(error));
}

/** The store that the message of a failed read names. */
export function lockedStoreOf(error: unknown): string {
  return /^could not read (.+?) \(/.exec(messageOf(error))?.[1] ?? "its database";
}

/** Thrown if a fault cannot be taken back, because the service holds the lock of its SQLite file. */
export class OpenTransaction extends Error {
  /** Takes the fault back. Call it while the service is down. */
  readonly release: () => Promise<void>;

  constructor(place: string, release: () => Promise<void>) {
    super(`after SQLite refused ${place}, the service left its transaction open. ${END_IT}`);
    this.release = release;
  }
}
