/** The tables of the target, and how faults change them while the target is running. */
import { setTimeout as sleep } from "node:timers/promises";
import type { PostgresSession } from "./session.ts";

export interface Table {
  readonly oid: number;
  /** With its schema, quoted. */
  readonly name: string;
}

/** Without partitions: what is done to their table is done to them. */
const TABLES = `
  select pg_class.oid, format('%I.%I', nspname, relname) as name
  from pg_class join pg_namespace on pg_namespace.oid = relnamespace
  where relkind in ('r', 'p') and not relispartition and nspname !~ '^pg_' and nspname <> 'information_schema'
  order by name`;

export async function userTables(session: PostgresSession): Promise<readonly Table[]> {
  const { rows } = await session.query<Table>(TABLES);
  return rows;
}

/** Limit for a lock that the target holds. After it the fault cannot be injected or healed. */
export const LOCK_MS = 5_000;
const BETWEEN_TRIES_MS = 20;
/** Partitions are rarely created or dropped. */
const TRIES_MAX = 50;

/**
 * Begins a transaction that will take locks on tables, and ends an earlier one. Its settings end with it, so that none stays
 * behind in a pooler's connection.
 *
 * A transaction that the target forgot to end holds its locks as long as the target runs, so the waiting has a limit. In a
 * deadlock the session that notices it first gives up. That must not be the target's, but only superusers may set this.
 */
export const BEGIN_WITH_LOCKS = `
  rollback;
  begin;
  set local lock_timeout = ${LOCK_MS};
  select set_config('deadlock_timeout', '${BETWEEN_TRIES_MS}', true) where current_setting('is_superuser') = 'on'`;

/** Another session, such as one that makes or drops a partition, holds a lock that this one needs, and the reverse. */
export const DEADLOCK = "40P01";

/** Tries again while the work fails with one of these SQLSTATE codes. */
export async function tryAgainOn(codes: readonly string[], work: () => Promise<unknown>): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      await work();
      return;
    } catch (error) {
      if (!codes.includes(sqlStateOf(error)) || tries === TRIES_MAX) throw error;
      await sleep(BETWEEN_TRIES_MS);
    }
  }
}

export function sqlStateOf(error: unknown): string {
  return String((error as { readonly code?: unknown }).code);
}
