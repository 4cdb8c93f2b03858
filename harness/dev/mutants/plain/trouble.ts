/** Uses triggers to slow down the database of a service, or to fail one of its writes or commits. */
import type pg from "pg";

export interface Trouble {
  /** Each write and each commit of a row waits this long, so that duplicates overlap. */
  readonly seconds?: number;
  /** The write or commit with this number fails. Numbers start at 1. */
  readonly failing?: number;
}

const eachTable = (statements: string): string => `do $$ declare t text; begin
  for t in select tablename from pg_tables where schemaname = 'public' loop execute format('${statements}', t); end loop; end $$`;

export async function installTriggers(database: pg.Client): Promise<void> {
  await database.query(`create schema plain;
    create sequence plain.steps;
    create table plain.trouble (seconds float, failing int);
    create function plain.disturb() returns trigger language plpgsql as $$ begin
      perform pg_sleep(seconds) from plain.trouble;
      if nextval('plain.steps') = (select failing from plain.trouble) then raise 'injected'; end if;
      return coalesce(new, old);
    end $$;
    ${eachTable(`create table plain.%1$I as table %1$I;
      create trigger plain_write before insert or update or delete on %1$I for each row execute function plain.disturb();
      create constraint trigger plain_commit after insert or update or delete on %1$I initially deferred
        for each row execute function plain.disturb()`)};
    set session_replication_role = replica`);
}

/** Restores the initial rows, and sets the delay or failure for the next run. */
export async function beginTrouble(database: pg.Client, { seconds = 0, failing = 0 }: Trouble): Promise<void> {
  await database.query(`${eachTable("delete from %1$I; insert into %1$I overriding system value table plain.%1$I")};
    select setval('plain.steps', 1, false);
    delete from plain.trouble;
    insert into plain.trouble values (${seconds}, ${failing})`);
}

export async function delayWrites(database: pg.Client, seconds: number): Promise<void> {
  await database.query("update plain.trouble set seconds = $1", [seconds]);
}

export async function stepsSoFar(database: pg.Client): Promise<number> {
  return Number((await database.query("select last_value from plain.steps")).rows[0].last_value);
}

/** Backdates all timestamps by two minutes. That expires leases, but not stored keys. */
export async function endLeases(database: pg.Client): Promise<void> {
  const { rows } =
    await database.query(`select format('update %1$I set %2$I = %2$I - interval ''2 min''', table_name, column_name) as sql
    from information_schema.columns where table_schema = 'public' and data_type like 'timestamp%'`);
  for (const { sql } of rows) await database.query(sql);
}
