/** The tables of the target, and how faults change them while the target is running. */

import { retry } from "../../retry.ts";
import type { PostgresSession } from "./session.ts";

export interface Table {
  readonly oid: number;
  /** The quoted name with its schema. */
  readonly name: string;
}

/** Excludes partitions, because an operation on the parent table also applies to them. */
const TABLES = `
  select pg_class.oid, format('%I.%I', nspname, relname) as name
  from pg_class join pg_namespace on pg_namespace.oid = relnamespace
  where relkind in ('r', 'p') and not relispartition and nspname !~ '^pg_' and nspname <> 'information_schema'
  order by name`;

export async function userTables(session: PostgresSession): Promise<readonly Table[]> {
  const { rows } = await session.query<Table>(TABLES);
  return rows;
}

/** How long to wait for a lock that the target holds. After this time, injecting or removing the fault fails. */
export const LOCK_MS = 5_000;
const BETWEEN_TRIES_MS = 20;
/** This many tries are enough, because partitions are rarely created or dropped. */
const TRIES_MAX = 50;

/**
 * Rolls back any earlier transaction, and begins one that will lock tables. Its settings are local, so that none stays
 * on a pooler's connection.
 *
 * The lock timeout is needed, because a transaction that the target never ends holds its locks for as long as the
 * target runs. In a deadlock, the session that detects it first is aborted. A short `deadlock_timeout` spares the
 * target's session, but only superusers may set it.
 */
export const BEGIN_WITH_LOCKS = `
  rollback;
  begin;
  set local lock_timeout = ${LOCK_MS};
  select set_config('deadlock_timeout', '${BETWEEN_TRIES_MS}', true) where current_setting('is_superuser') = 'on'`;

/** The SQLSTATE of a deadlock, for example with a session that creates or drops a partition. */
export const DEADLOCK = "40P01";

/** Tries again while the work fails with one of these SQLSTATE codes. */
export function tryAgainOn<Value>(codes: readonly string[], work: () => Promise<Value>): Promise<Value> {
  const isTemporary = (error: unknown): boolean => codes.includes(sqlStateOf(error));
  return retry(work, { pauseMs: BETWEEN_TRIES_MS, triesMax: TRIES_MAX, isTemporary });
}

export function sqlStateOf(error: unknown): string {
  return String((error as { readonly code?: unknown }).code);
}
