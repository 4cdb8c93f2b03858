/** The PostgreSQL server on which a suite runs. Every connection passes a tap, and the server ends with the harvest. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { EMBEDDED } from "../../../../environment/backend.ts";
import { SerialQueue } from "../../../../environment/serial-queue.ts";
import type { StartedStore } from "../../../../environment/store.ts";
import { until } from "../../../../environment/until.ts";
import { STORES } from "../../../../stores/list.ts";
import { withDatabase } from "../../../../stores/postgres/server-session.ts";
import { PostgresSession } from "../../../../stores/postgres/session.ts";
import { TappedSession } from "./tapped-session.ts";

/** The migrated database of the service, as it was before the suite. */
const TEMPLATE = "idemproof_template";
/** Limit for a statement of the test that still runs. */
const BUSY_MS = 500;
const DATABASES = "select datname as name from pg_database";

/** Sends queries that have one value. */
export interface RowSource extends AsyncDisposable {
  readonly database: string;
  value(sql: string): Promise<string>;
}

export class SuiteDatabase implements Disposable {
  /** Start the environment with these. A server that the user gave to the run is never used. */
  readonly options = {
    database: EMBEDDED,
    stores: STORES.map((one) => (one.id === "postgres" ? this.#tapped(one) : one)),
  };
  /** Without the tap. Undefined: the service has no PostgreSQL. */
  url: string | undefined;
  #sessions: TappedSession[] = [];
  /** By process, or by "" for all: the database of its last session that has ended. */
  readonly #lastDatabases = new Map<string, string>();
  readonly #tap = createServer({ noDelay: true }, (client) => {
    this.#forgetEnded();
    this.#sessions.push(new TappedSession(client, new URL(this.url ?? ""), (name) => this.#create(name)));
  });
  readonly #queue = new SerialQueue();
  /** Undefined until the template exists. */
  #known: Set<string> | undefined;
  readonly #ended = { writes: 0, activeAt: 0 };

  /** How many statements have changed rows. */
  get writes(): number {
    return this.#sessions.reduce((sum, { writes }) => sum + writes, this.#ended.writes);
  }

  /** When the last statement came, by `performance.now()`. */
  get activeAt(): number {
    return Math.max(this.#ended.activeAt, ...this.#sessions.map(({ activeAt }) => activeAt));
  }

  /** The first call keeps the present state of the server, and each later one brings it back. */
  async reset(): Promise<void> {
    await using admin = await this.#open("postgres");
    const main = this.#main;
    await admin.query("select pg_terminate_backend(pid, 1000) from pg_stat_activity where datname = $1", [main]);
    const names = async (): Promise<string[]> => (await admin.query(DATABASES)).rows.map(({ name }) => name);
    const isFirst = this.#known === undefined;
    for (const name of isFirst ? [] : await names())
      if (![TEMPLATE, "postgres", "template0", "template1"].includes(name))
        await admin.query(`drop database ${admin.escapeIdentifier(name)} with (force)`);
    await admin.query(`create database ${isFirst ? TEMPLATE : main} template ${isFirst ? main : TEMPLATE}`);
    this.#known = new Set(await names());
    this.#forgetEnded();
    this.#lastDatabases.clear();
  }

  /** Reads what the tests of this process see now. It tries twice, because a test may have closed the first session. */
  read<Value>(process: string, work: (source: RowSource) => Promise<Value>): Promise<Value> {
    const tryOnce = async (): Promise<Value> => {
      await using source = await this.#sourceFor(process);
      return await work(source);
    };
    return tryOnce().catch(tryOnce);
  }

  /** An open transaction comes first, because no other session has its rows. */
  async #sourceFor(process: string): Promise<RowSource> {
    this.#forgetEnded();
    const isOwn = (one: TappedSession) => one.process === process;
    const isNamed = this.#sessions.some(isOwn) || this.#lastDatabases.has(process);
    const candidates = this.#sessions
      .filter((one) => (isNamed ? isOwn(one) : !one.process.startsWith("idemproof-")) && one.activeAt > 0)
      .sort((one, other) => other.activeAt - one.activeAt);
    // A test may keep a session for creating databases.
    const usable = candidates.filter(({ database }) => database === candidates[0]?.database);
    await until(() => usable[0]?.isIdle ?? true, BUSY_MS, 1);
    const idle = usable.filter(({ isIdle }) => isIdle);
    const session = idle.find(({ isInTransaction }) => isInTransaction) ?? idle[0];
    if (session !== undefined)
      return { database: session.database, value: (sql) => session.value(sql), [Symbol.asyncDispose]: async () => {} };
    const database = usable[0]?.database ?? this.#lastDatabases.get(isNamed ? process : "") ?? this.#main;
    // It must not stay open, because the suite may drop its database.
    const own = await this.#open(database);
    await own.query("set timezone = 'UTC'; set lock_timeout = 1000");
    return {
      database,
      value: async (text) => (await own.query({ text, rowMode: "array" })).rows[0]?.[0],
      [Symbol.asyncDispose]: () => own[Symbol.asyncDispose](),
    };
  }

  [Symbol.dispose](): void {
    this.#tap.close();
    for (const session of this.#sessions) session.destroy();
  }

  get #main(): string {
    return new URL(this.url ?? "").pathname.slice(1);
  }

  #tapped(store: StartedStore): StartedStore {
    const start: StartedStore["start"] = async (...args) => {
      const server = await store.start(...args);
      if (this.url !== undefined) return server;
      this.url = server.url;
      await once(this.#tap.listen(0, "127.0.0.1"), "listening");
      const port = String((this.#tap.address() as AddressInfo).port);
      return { ...server, url: Object.assign(new URL(server.url), { port }).href };
    };
    return { ...store, start };
  }

  /** Many suites expect that a person has created and migrated a database such as `shop_test`. */
  async #create(name: string): Promise<void> {
    if (this.#known === undefined || this.#known.has(name)) return;
    const create = async (): Promise<void> => {
      await using admin = await this.#open("postgres");
      await admin.query(`create database ${admin.escapeIdentifier(name)} template ${TEMPLATE}`);
    };
    // If the suite has created it, that is right too. The server tells the suite any other error.
    await this.#queue.run(create).catch(() => undefined);
    this.#known.add(name);
  }

  #forgetEnded(): void {
    const ended = this.#sessions.filter(({ isOpen }) => !isOpen).sort((one, other) => one.activeAt - other.activeAt);
    for (const { process, database, writes, activeAt } of ended) {
      if (activeAt > 0 && database !== "postgres") this.#lastDatabases.set(process, database).set("", database);
      this.#ended.writes += writes;
      this.#ended.activeAt = Math.max(this.#ended.activeAt, activeAt);
    }
    this.#sessions = this.#sessions.filter((one) => !ended.includes(one));
  }

  #open(database: string): Promise<PostgresSession> {
    return PostgresSession.open(withDatabase(this.url ?? "", database));
  }
}
