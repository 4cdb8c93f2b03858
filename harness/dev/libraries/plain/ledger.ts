/** Counts the rows of the table of effects, and pauses inserts into it. It uses only PostgreSQL's own features. */
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

export type Moment = "before the insert" | "after the commit";

const WAIT_MS = 10_000;
const POLL_MS = 10;
const LOCK = 1;

/**
 * Installs a trigger that pauses an insert if its reference is in the table `held`. "before the insert" blocks on a
 * lock. "after the commit" waits for a synchronous standby that does not exist, so the row is durable but the service
 * gets no acknowledgement.
 */
const SETUP = [
  "create table held (reference text, moment text)",
  `create function hold() returns trigger language plpgsql as $$
   begin
     case (select moment from held where reference = new.reference)
       when 'before the insert' then perform pg_advisory_xact_lock_shared(${LOCK});
       when 'after the commit' then perform set_config('synchronous_commit', 'on', true);
       else null;
     end case;
     return new;
   end $$`,
  "create trigger hold before insert on ledger for each row execute function hold()",
  `select pg_advisory_lock(${LOCK})`,
  "alter system set synchronous_commit = local",
  "alter system set synchronous_standby_names = absent",
  "select pg_reload_conf()",
];

export class Ledger implements AsyncDisposable {
  readonly #client: pg.Client;

  private constructor(client: pg.Client) {
    this.#client = client;
  }

  static async open(url: string): Promise<Ledger> {
    const client = new pg.Client(url);
    await client.connect();
    for (const statement of SETUP) await client.query(statement);
    return new Ledger(client);
  }

  async rowsOf(reference: string): Promise<number> {
    return (await this.#client.query("select from ledger where reference = $1", [reference])).rows.length;
  }

  /**
   * Calls `send`, and pauses the resulting insert at `moment`. Returns the pid of the paused session. Later inserts are
   * not paused.
   */
  async hold(reference: string, moment: Moment, send: () => void): Promise<number> {
    await this.#client.query("insert into held values ($1, $2)", [reference, moment]);
    send();
    const pid = await this.#waitingSession();
    await this.#client.query("delete from held");
    return pid;
  }

  /** Calls `send`, and blocks the request's first write to any table. Runs `meanwhile` before it releases the write. */
  async holdFirstWrite(send: () => void, meanwhile: () => Promise<void>): Promise<void> {
    const { rows } = await this.#client.query<{ names: string }>(
      "select string_agg(quote_ident(tablename), ', ') as names from pg_tables where schemaname = 'public'",
    );
    await this.#client.query(`begin; lock ${rows[0]?.names} in share mode`);
    send();
    await this.#waitingSession();
    await meanwhile();
    await this.#client.query("commit");
  }

  async #waitingSession(): Promise<number> {
    for (const end = Date.now() + WAIT_MS; Date.now() < end; await sleep(POLL_MS)) {
      await this.#client.query("select pg_stat_clear_snapshot()");
      const { rows } = await this.#client.query<{ pid: number }>(
        "select pid from pg_stat_activity where wait_event in ('advisory', 'SyncRep', 'relation')",
      );
      if (rows[0] !== undefined) return rows[0].pid;
    }
    throw new Error(`no write of the service waited within ${WAIT_MS} ms`);
  }

  async endSession(pid: number): Promise<void> {
    await this.#client.query("select pg_terminate_backend($1, $2)", [pid, WAIT_MS]);
  }

  /** Resumes an insert that is paused at "before the insert". */
  async release(): Promise<void> {
    await this.#client.query(`select pg_advisory_unlock(${LOCK}); select pg_advisory_lock(${LOCK})`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.end();
  }
}
