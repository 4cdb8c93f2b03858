/** Describes lock waits between database sessions, as stores report them and as the history records them. */
import type { Micros } from "../target/operation.ts";

/** The placeholder id for a blocking session that the store does not identify. */
export const UNNAMED_SESSION = -1;

/** One session waits for a lock of another. Both are identified by the store's session ids. */
export interface LockWait {
  readonly waiter: number;
  readonly blocker: number;
  /**
   * A value that stays constant while the blocking session is idle. Null if that session runs a statement or waits for
   * a lock.
   */
  readonly idleMark: string | null;
}

/** A period during a fault in which sessions waited, directly or indirectly, for a lock of an idle session. */
export interface Block {
  /** The idle session, such as `postgres session 4711`. */
  readonly holder: string;
  /** The replicas of the waiting sessions. Null stands for a session whose replica is unknown. */
  readonly waiters: readonly (number | null)[];
  /** The holder had the lock at least during this period. */
  readonly from: Micros;
  readonly until: Micros;
}

/**
 * Follows each chain of lock waits to the idle session that blocks it, and makes that session the direct blocker. Drops
 * chains that lead to no idle session.
 */
export function waitsForIdle(waits: readonly LockWait[]): readonly LockWait[] {
  const heads = new Map(waits.flatMap(({ blocker, idleMark }) => (idleMark === null ? [] : [[blocker, idleMark]])));
  return [...heads].flatMap(([blocker, idleMark]) => {
    const chain = new Set([blocker]);
    for (const session of chain) for (const wait of waits) if (wait.blocker === session) chain.add(wait.waiter);
    return [...chain].slice(1).map((waiter) => ({ waiter, blocker, idleMark }));
  });
}
