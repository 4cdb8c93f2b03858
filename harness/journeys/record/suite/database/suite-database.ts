/** The PostgreSQL server on which a suite runs. Every connection passes a proxy, the tap, which can read the rows of a test. */

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { messageOf } from "../../../../core/fail.ts";
import { remembered } from "../../../../core/remembered.ts";
import { SerialQueue } from "../../../../core/serial-queue.ts";
import { warn } from "../../../../core/warning.ts";
import { type Backend, urlOf } from "../../../../service/backend.ts";
import type { StartedStore } from "../../../../service/store.ts";
import { STORES } from "../../../../service/stores/list.ts";
import { openServerSession, withDatabase } from "../../../../service/stores/postgres/server-session.ts";
import { PostgresSession } from "../../../../service/stores/postgres/session.ts";
import { until } from "../../../../service/until.ts";
import { ownDatabaseFor, refusalOf } from "./shared-server.ts";
import { SuiteRole } from "./suite-role.ts";
import { type SessionRules, TappedSession } from "./tapped-session.ts";
import { RELATION_NAMES, type RowSource } from "./test-rows.ts";
import { isNamedByHook, WriteWindows } from "./write-window.ts";

/** How long a reading waits for a running statement of the test. */
const BUSY_MS = 500;
const CHANGES_DATABASES = /\b(create|drop|alter)\s+database\b/i;
const DATABASES = "select datname as name from pg_database";

export class SuiteDatabase implements Disposable {
  /** The options with which to start the environment of the suite. */
  readonly options;
  readonly windows = new WriteWindows();
  /** The URL of the service's database, without the tap. Undefined if the service has no PostgreSQL. */
  url: string | undefined;
  /** The names of the service's tables and sequences. */
  relations: ReadonlySet<string> = new Set();
  /** When the last statement was completed, by `performance.now()`. */
  activeAt = 0;
  /** The URL of the server, if it belongs to the user. */
  readonly #shared: string | undefined;
  /** The role of the suite on the user's server. Without one, a filter checks each statement. */
  #role: SuiteRole | undefined;
  /** The prepared database of the role for each name that the suite has asked for. */
  readonly #prepared = new Map<string, Promise<string>>();
  #sessions: TappedSession[] = [];
  /** By process, or by "" for all: the database of its last session that has ended. */
  readonly #lastDatabases = new Map<string, string>();
  readonly #rules: SessionRules = {
    open: async (wanted, user) => {
      if (this.#role) return { database: await this.#databaseOf(this.#role, wanted), user: this.#role.name };
      if (!this.#shared) await this.#createUser(user);
      // Some suites keep their tables in the database `postgres`, so they get a migrated copy for it too.
      const name = this.#shared || (wanted === "postgres" && this.#known) ? ownDatabaseFor(wanted, this.#main) : wanted;
      await this.#create(name);
      return { database: name, user };
    },
    rewritten: (sql) => this.#role?.rewritten(sql) ?? sql,
    // Until the first reset, only the service and its migration are connected.
    refusalOf: (sql) => (this.#shared && this.#known && !this.#role ? refusalOf(sql, this.#main) : undefined),
    completed: (session, sql, hasChangedRows) => {
      if (CHANGES_DATABASES.test(sql)) this.#prepared.clear();
      this.activeAt = performance.now();
      this.windows.note(session, sql, hasChangedRows);
    },
  };
  readonly #tap = createServer({ noDelay: true }, (client) => {
    this.#forgetEnded();
    this.#sessions.push(new TappedSession(client, new URL(this.url ?? ""), this.#rules));
  });
  readonly #users = new Set<string>();
  readonly #queue = new SerialQueue();
  /** The databases that exist. Undefined until the first reset. */
  #known: Set<string> | undefined;

  constructor(database: Backend) {
    this.#shared = urlOf(database)[0];
    this.options = { database, stores: STORES.map((one) => (one.id === "postgres" ? this.#tapped(one) : one)) };
  }

  /** The first call saves the migrated database as a template. Each later call drops the suite's databases. */
  async reset(): Promise<void> {
    if (this.url === undefined) return;
    const [main, template, isFirst] = [this.#main, this.#template, this.#known === undefined];
    if (isFirst) {
      await using session = await this.#open(main);
      this.relations = new Set((await session.query(RELATION_NAMES)).rows.map(({ name }) => name));
    }
    await using admin = await this.#openAdmin();
    const disconnect = () =>
      admin.query("select pg_terminate_backend(pid, 1000) from pg_stat_activity where datname = $1", [main]);
    // A session of the service may hold a lock on a table that the role is about to get.
    const role = isFirst && this.#shared ? await disconnect().then(() => this.#createRole()) : this.#role;
    const ofRole = (await role?.databases()) ?? [];
    await disconnect();
    const names = async (): Promise<string[]> => (await admin.query(DATABASES)).rows.map(({ name }) => name);
    const isOwn = (name: string) =>
      this.#shared ? name.includes(main) || ofRole.includes(name) : !/^(postgres|template[01])$/.test(name);
    for (const name of isFirst ? [] : await names())
      if (isOwn(name) && name !== template) {
        await admin.query(`alter database ${admin.escapeIdentifier(name)} is_template false`);
        await admin.query(`drop database ${admin.escapeIdentifier(name)} with (force)`);
      }
    await admin.query(
      `create database ${isFirst ? template : main} template ${isFirst ? main : template} ${isFirst ? "" : this.#owner}`,
    );
    this.#role = role;
    this.#prepared.clear();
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
      .filter((one) => (isNamed ? isOwn(one) : !isNamedByHook(one)) && one.activeAt > 0)
      .sort((one, other) => other.activeAt - one.activeAt);
    // A test may keep a session for creating databases.
    const usable = candidates.filter(({ database }) => database === candidates[0]?.database);
    await until(() => usable[0]?.isIdle ?? true, BUSY_MS, 1);
    const idle = usable.filter(({ isIdle }) => isIdle);
    const session = idle.find(({ isInTransaction }) => isInTransaction) ?? idle[0];
    if (session !== undefined)
      return { database: session.database, value: (sql) => session.value(sql), [Symbol.asyncDispose]: async () => {} };
    const used = usable[0]?.database ?? this.#lastDatabases.get(isNamed ? process : "");
    const database = used ?? this.#main;
    // This connection must not stay open, because the suite may drop its database.
    const own = await this.#open(database);
    await own.query("set timezone = 'UTC'; set lock_timeout = 1000");
    return {
      database,
      isDefault: used === undefined,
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

  get #template(): string {
    return `${this.#main}_template`;
  }

  get #owner(): string {
    return this.#role ? `owner ${this.#role.name}` : "";
  }

  #createRole(): Promise<SuiteRole | undefined> {
    return SuiteRole.create(this.#shared ?? "", this.#main).catch((error: unknown) => {
      warn(
        `the suite runs with all rights of the user of --database, because a temporary role does not work there (${messageOf(error)}). Only a filter of statements protects the other databases, and it may miss one. Give that user CREATEROLE, and let new roles log in`,
      );
      return undefined;
    });
  }

  /** A database that the suite has created keeps its name. */
  #databaseOf(role: SuiteRole, wanted: string): Promise<string> {
    const prepare = async (): Promise<string> => {
      const name = (await role.databases()).includes(wanted) ? wanted : ownDatabaseFor(wanted, this.#main);
      await this.#create(name);
      // If the suite has dropped or locked the database, the server tells it so.
      await this.#queue.run(() => role.prepare(name)).catch(() => undefined);
      return name;
    };
    return remembered(this.#prepared, wanted, prepare);
  }

  #tapped(store: StartedStore): StartedStore {
    const start: StartedStore["start"] = async (...args) => {
      const server = await store.start(...args);
      if (this.url !== undefined) return server;
      this.url = server.url;
      await once(this.#tap.listen(0, "127.0.0.1"), "listening");
      const port = String((this.#tap.address() as AddressInfo).port);
      return { ...server, url: Object.assign(new URL(server.url), { hostname: "127.0.0.1", port }).href };
    };
    return { ...store, start };
  }

  /** Many suites expect that a person has created and migrated a database such as `shop_test`. */
  async #create(name: string): Promise<void> {
    if (this.#known === undefined || this.#known.has(name)) return;
    const create = async (): Promise<void> => {
      await using admin = await this.#openAdmin();
      await admin.query(`create database ${admin.escapeIdentifier(name)} template ${this.#template} ${this.#owner}`);
    };
    // If the suite has created it, that is right too. The server tells the suite any other error.
    await this.#queue.run(create).catch(() => undefined);
    this.#known.add(name);
  }

  /** A suite with a fixed address also has its own user. The included server asks for no password. */
  async #createUser(name: string): Promise<void> {
    if (this.#known === undefined || this.#users.has(name)) return;
    const create = async (): Promise<void> => {
      await using admin = await this.#openAdmin();
      await admin.query(`create role ${admin.escapeIdentifier(name)} login superuser`);
    };
    // A user that exists keeps its rights.
    await this.#queue.run(create).catch(() => undefined);
    this.#users.add(name);
  }

  #forgetEnded(): void {
    const ended = this.#sessions.filter(({ isOpen }) => !isOpen).sort((one, other) => one.activeAt - other.activeAt);
    for (const { process, database, activeAt } of ended) {
      if (activeAt > 0 && database !== ownDatabaseFor("postgres", this.#main))
        this.#lastDatabases.set(process, database).set("", database);
    }
    this.#sessions = this.#sessions.filter((one) => !ended.includes(one));
  }

  #openAdmin(): Promise<PostgresSession> {
    return this.#shared ? openServerSession(this.#shared, {}) : this.#open("postgres");
  }

  #open(database: string): Promise<PostgresSession> {
    return PostgresSession.open(withDatabase(this.url ?? "", database));
  }
}
