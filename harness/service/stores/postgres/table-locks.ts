/** Locks every table of the target, so that each statement of the target waits, and blocks its connection. */

import type { Injection } from "../../../model/run/controls.ts";
import { until } from "../../until.ts";
import { PostgresSession } from "./session.ts";
import { BEGIN_WITH_LOCKS, DEADLOCK, tryAgainOn, userTables } from "./user-tables.ts";

/**
 * How long to wait for a statement to block on the locks. On a busy machine, the service may be slow to open its
 * connections.
 */
const FIRST_WAITER_MS = 2_000;
const BETWEEN_LOOKS_MS = 20;

const HAS_WAITERS = `
  select exists (select from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))) as has_waiters`;

/** The returned function unlocks the tables, and reports whether a statement waited for one. */
export async function lockTables(url: string): Promise<() => Promise<Injection>> {
  const session = await PostgresSession.open(url);
  try {
    await lockAll(session);
    return () => freeTables(session);
  } catch (error) {
    await session[Symbol.asyncDispose]();
    throw error;
  }
}

async function lockAll(session: PostgresSession): Promise<void> {
  const names = (await userTables(session)).map(({ name }) => name).join(", ");
  // Retry after a deadlock. A transaction of the target may hold one table and wait for another, and must then finish
  // first.
  await tryAgainOn([DEADLOCK], async () => {
    await session.query(BEGIN_WITH_LOCKS);
    if (names !== "") await session.query(`lock table ${names} in access exclusive mode`);
  });
}

/**
 * Checks whether any statement was blocked, and releases the locks. It uses the locking session, because behind a
 * pooler all other connections may be blocked.
 */
async function freeTables(holder: PostgresSession): Promise<Injection> {
  await using session = holder;
  const hasWaiters = async (): Promise<boolean> => {
    const { rows } = await session.query<{ has_waiters: boolean }>(HAS_WAITERS);
    return rows[0]?.has_waiters ?? false;
  };
  return { hasFired: await until(hasWaiters, FIRST_WAITER_MS, BETWEEN_LOOKS_MS) };
}
