/** The table of jobs is also the table of keys: one row accepts a payout, and one statement executes it and ends its job. */
import type { Pool } from "pg";

export interface Payout {
  readonly amount: number;
  readonly reference: string;
}

export interface Job extends Payout {
  readonly id: string;
  readonly state: "queued" | "done" | "failed";
}

/** Replicas start at the same time, and only one of them may create the tables. */
export async function createTables(pool: Pool): Promise<void> {
  await pool.query(`
    select pg_advisory_xact_lock(1);
    create table if not exists jobs (
      id bigint generated always as identity primary key, caller text not null, key text, unique (caller, key),
      amount int not null, reference text not null, state text not null default 'queued',
      due_at timestamptz not null default now() + interval '300 milliseconds');
    create table if not exists payouts (job bigint not null, reference text not null, amount int not null)`);
}

/** The job of this key: a new one, or that of an earlier request. The update changes nothing, and returns that row. */
export async function accept(pool: Pool, caller: string, key: string, payout: Payout): Promise<Job> {
  const {
    rows: [job],
  } = await pool.query<Job>(
    `insert into jobs (caller, key, amount, reference) values ($1, $2, $3, $4)
     on conflict (caller, key) do update set key = excluded.key returning id, state, amount, reference`,
    [caller, key, payout.amount, payout.reference],
  );
  if (job === undefined) throw new Error("the insert returned no job");
  return job;
}

export async function find(pool: Pool, caller: string, id: string): Promise<Job | undefined> {
  const sql = "select id, state, amount, reference from jobs where caller = $1 and id = $2";
  return (await pool.query<Job>(sql, [caller, id])).rows[0];
}

/** A job above 100,000 fails, as if a bank had refused it. */
export async function executeDueJobs(pool: Pool): Promise<void> {
  await pool.query(`
    with ended as (
      update jobs set state = case when amount > 100000 then 'failed' else 'done' end
      where id in (select id from jobs where state = 'queued' and due_at < now() for update skip locked)
      returning *)
    insert into payouts select id, reference, amount from ended where state = 'done'`);
}
