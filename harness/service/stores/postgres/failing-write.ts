/**
 * Makes exactly one write or commit of the target fail.
 *
 * Each table of the target gets two triggers. One fires for every written row. The other fires at the commit of a
 * transaction that wrote rows, and counts once per transaction. Each counted call is a "moment". The triggers count the
 * moments down in a sequence, because a rollback does not undo a sequence and every snapshot sees its latest value. The
 * trigger that reaches 0 raises the error, and records the table and the kind of write in another sequence.
 *
 * A transaction is counted from its first write that belongs to the request.
 *
 * Deletes are not counted, because nearly all of them clean up old rows and can happen at any time. The triggers are
 * created before the fault is injected, because PostgreSQL cannot create them while a transaction holds the table.
 */

import { Failure } from "../../../core/fail.ts";
import type { Cure, DatabaseError, Injection, OwnWrites } from "../../../model/run/controls.ts";
import { until } from "../../until.ts";
import { isOwnFunction } from "./own-writes.ts";
import { PostgresSession } from "./session.ts";
import { BEGIN_WITH_LOCKS, DEADLOCK, LOCK_MS, sqlStateOf, type Table, tryAgainOn, userTables } from "./user-tables.ts";

/** While `moments` is above 0, it is the number of writes and commits until the failure. */
const SCHEMA = `
  create schema if not exists idemproof_faults;
  create sequence if not exists idemproof_faults.moments
    increment -1 minvalue -1000000000 maxvalue 1000000000 start 0;
  create sequence if not exists idemproof_faults.place;
  grant usage on schema idemproof_faults to public`;

const failWith = ({ sqlState, message }: DatabaseError): string => `
  create or replace function idemproof_faults.fail_once() returns trigger security definer language plpgsql as $$
    declare
      moments bigint;
      is_commit boolean := tg_when = 'AFTER';
    begin
      if not idemproof_faults.is_of_kind(tg_relid, tg_op, is_commit, old, new) then
        return new;
      end if;
      if current_setting('idemproof_faults.owner', true) is distinct from 'request' then
        if not idemproof_faults.is_own(tg_relid, lower(new::text)) then
          return new;
        end if;
        perform set_config('idemproof_faults.owner', 'request', true);
      end if;
      select last_value into moments from idemproof_faults.moments;
      if moments <= 0 or is_commit and current_setting('idemproof_faults.commit', true) = 'counted' then
        return new;
      end if;
      if is_commit then
        perform set_config('idemproof_faults.commit', 'counted', true);
      end if;
      if nextval('idemproof_faults.moments') = 0 then
        perform setval('idemproof_faults.place',
          4 * tg_relid::bigint + case when is_commit then 0 when tg_op = 'INSERT' then 1 else 2 end);
        raise exception using errcode = '${sqlState}', message = '${message}';
      end if;
      return new;
    end $$`;

/**
 * The trigger names include the table's OID. A table that is attached as a partition inherits its parent's triggers,
 * and equal names would make that statement fail.
 */
const triggersOf = ({ oid }: Table) => ({
  atWrite: `idemproof_fails_at_write_${oid}`,
  atCommit: `idemproof_fails_at_commit_${oid}`,
});

/**
 * Creates the triggers, and returns a function that drops them. The schema stays until the database is dropped. If a
 * partition was created or dropped meanwhile, PostgreSQL may keep a stale dependency on the trigger function and refuse
 * to drop it.
 */
export async function readyToFail(url: string, error: DatabaseError, own?: OwnWrites): Promise<Cure> {
  await using session = await PostgresSession.open(url);
  await session.query(SCHEMA);
  await session.query(isOwnFunction(own));
  await session.query(failWith(error));
  const tables = await userTables(session);
  await changeTriggers(session, tables, (table) => {
    const { atWrite, atCommit } = triggersOf(table);
    const call = "for each row execute function idemproof_faults.fail_once()";
    return `
      create trigger ${atWrite} before insert or update on ${table.name} ${call};
      create constraint trigger ${atCommit} after insert or update on ${table.name} deferrable initially deferred ${call}`;
  });
  return () => dropTriggers(url, tables);
}

async function dropTriggers(url: string, tables: readonly Table[]): Promise<void> {
  await using session = await PostgresSession.open(url);
  await changeTriggers(session, tables, (table) => {
    const { atWrite, atCommit } = triggersOf(table);
    return `
      drop trigger if exists ${atWrite} on ${table.name};
      drop trigger if exists ${atCommit} on ${table.name}`;
  });
}

/** Changes the triggers of one table at a time, so that the session never holds one lock while waiting for another. */
async function changeTriggers(
  session: PostgresSession,
  tables: readonly Table[],
  statementsFor: (table: Table) => string,
): Promise<void> {
  for (const table of tables) await changeTable(session, statementsFor(table));
}

const LOCK_NOT_AVAILABLE = "55P03";
/** The SQLSTATE for a table that no longer exists. It is ignored, because the triggers were dropped with the table. */
const UNDEFINED_TABLE = "42P01";
/**
 * The SQLSTATE of "could not find tuple for trigger" and "tuple concurrently updated". They occur if a partition is
 * created or dropped concurrently. Nothing was changed, so a retry is safe.
 */
const INTERNAL_ERROR = "XX000";

async function changeTable(session: PostgresSession, statements: string): Promise<void> {
  try {
    await tryAgainOn([INTERNAL_ERROR, DEADLOCK], async () => {
      await session.query(BEGIN_WITH_LOCKS);
      await session.query(`${statements}; commit`);
    });
  } catch (error) {
    const sqlState = sqlStateOf(error);
    if (sqlState === UNDEFINED_TABLE) return;
    if (sqlState !== LOCK_NOT_AVAILABLE) throw error;
    const message = `a transaction of the service has held a table for ${LOCK_MS} ms, while no request was in flight; it was not ended`;
    throw new Failure("target-lost", message, { cause: error });
  }
}

/** How long to wait for the fault to fire, because the service may write shortly after its response. */
const AFTER_RESPONSE_MS = 150;
const BETWEEN_LOOKS_MS = 20;
const DISARM = `
  with at as (select last_value as moments from idemproof_faults.moments)
  select moments <= 0 as struck, setval('idemproof_faults.moments', 0) from at`;
const PLACE = `
  select case last_value % 4 when 0 then 'a commit, after a write to ' when 1 then 'an insert into ' else 'an update of ' end
    || coalesce((last_value / 4)::oid::regclass::text, 'a table') as place
  from idemproof_faults.place`;

/** Arms the triggers that `readyToFail` created. The returned function reports which write or commit failed, if any. */
export async function failOnce(url: string, moment = 1, own?: OwnWrites): Promise<() => Promise<Injection>> {
  await using session = await PostgresSession.open(url);
  if (own !== undefined) await session.query(isOwnFunction(own));
  await session.query("select setval('idemproof_faults.moments', $1)", [moment]);
  return () => failedWrite(url);
}

async function failedWrite(url: string): Promise<Injection> {
  await using session = await PostgresSession.open(url);
  await until(() => isInjected(session), AFTER_RESPONSE_MS, BETWEEN_LOOKS_MS);
  const { rows } = await session.query<{ struck: boolean }>(DISARM);
  if (!rows[0]?.struck) return { hasFired: false };
  const found = await session.query<{ place: string }>(PLACE);
  return { hasFired: true, place: found.rows[0]?.place ?? "a write" };
}

async function isInjected(session: PostgresSession): Promise<boolean> {
  const { rows } = await session.query("select from idemproof_faults.moments where last_value <= 0");
  return rows.length > 0;
}
