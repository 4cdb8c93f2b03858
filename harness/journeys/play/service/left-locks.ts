/** Notices a transaction that the service still holds open when a trial is over. Its locks would block the next trials. */

import type { HeldSession } from "../../../service/store-proxy/held-session.ts";
import { mayHoldLocks } from "../../../service/stores/open-transaction.ts";
import { until } from "../../../service/until.ts";
import type { Play } from "../play.ts";
import type { RestorableTarget } from "./restorable-target.ts";

/** How long a transaction may stay open after a trial. The confirmation run waits longer. */
const OPEN_MS = { first: 2_000, second: 6_000 };
const LOOK_EVERY_MS = 15;

/** The services that lock their SQLite file from their start, as with `locking_mode = exclusive`. */
const alwaysLocking = new WeakSet<RestorableTarget>();

/** Call this when a play begins, and its result when the play is over. That returns whether it has found a transaction. */
export async function watchLocks(play: Play): Promise<(hasFailed: boolean) => Promise<boolean>> {
  const { target, end } = play;
  const earlier = new Set(target.gate.open.locking);
  const { length } = target.state.blockedReads;
  if (end.isSecondPlay && (await isSqliteLocked(target, OPEN_MS.first))) alwaysLocking.add(target);
  return async (hasFailed) => {
    const blocked = target.state.blockedReads[length];
    if (blocked !== undefined) end.openTransaction = { store: blocked, hasEndedTrial: true };
    if (blocked !== undefined) return true;
    // A job may sleep inside its transaction, and it cannot end that while its timers are held.
    if (target.jobClock.held !== undefined && !hasFailed) return false;
    const withinMs = end.isSecondPlay ? OPEN_MS.second : OPEN_MS.first;
    const store = (await isSqliteLocked(target, withinMs)) ? "SQLite" : await lockedServer(target, earlier, withinMs);
    if (store === undefined) return false;
    end.openTransaction = { store };
    target.state.isRestartDue = true;
    return true;
  };
}

async function isSqliteLocked(target: RestorableTarget, withinMs: number): Promise<boolean> {
  if (alwaysLocking.has(target)) return false;
  for (const store of target.stores.stores.filter(mayHoldLocks)) if (await store.staysLocked(withinMs)) return true;
  return false;
}

/** The server on which a session keeps its locks for all of `withinMs`, while the service waits for nothing. */
async function lockedServer({ gate, service }: RestorableTarget, earlier: ReadonlySet<HeldSession>, withinMs: number) {
  // An aborted transaction has released its locks.
  const holdsLocks = (one: HeldSession): boolean =>
    gate.open.locking.has(one) && one.isInTransaction && !one.isEnded && !one.isAborted;
  let suspects = [...gate.open.locking].filter((one) => !earlier.has(one));
  const isOver = (): boolean => {
    service.signal.throwIfAborted();
    suspects = suspects.filter((one) => holdsLocks(one) && !gate.open.flights.has(one));
    return suspects.length === 0;
  };
  await until(isOver, withinMs, LOOK_EVERY_MS);
  const awaitsProvider = [...gate.open.flights.keys()].some((one) => !("pid" in one));
  return awaitsProvider ? undefined : suspects[0]?.database;
}
