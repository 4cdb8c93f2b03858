/** Restores a database in place, while the service keeps its connections. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { SerialQueue } from "../../../core/serial-queue.ts";
import type { StoreState } from "../../../model/run/store-state.ts";
import type { DatabaseList, OpenedDatabase } from "../further-databases.ts";
import { RESTORE_LOCK_MS, type Rewrite, rewriteOf } from "../restoring.ts";
import { type ListedDatabase, listingFor } from "./database-list.ts";
import { restoringLargeObjects } from "./large-objects.ts";
import { LaterSchemas } from "./later-schemas.ts";
import { literalOf } from "./literal.ts";
import { NO_FUNCTION } from "./quick-reading.ts";
import { type RenewedSession, renewedSession } from "./renewed-session.ts";
import { type RestoredTable, readSchema, type Sequence } from "./restored-schema.ts";
import { withDatabase } from "./server-session.ts";
import { PostgresSession } from "./session.ts";
import { type Hidden, StateReader } from "./state-reader.ts";
import { sqlStateOf, tryAgainOn } from "./user-tables.ts";

/**
 * In the replica role, a session fires no triggers and so checks no foreign keys. The other settings override the
 * database's own defaults.
 */
const SETTINGS = `
  set session_replication_role = replica; set lock_timeout = ${RESTORE_LOCK_MS}; set statement_timeout = 0;
  set timezone = 'UTC'; set datestyle = 'ISO'; set extra_float_digits = 3; set row_security = off;
  set jit = off; set max_parallel_workers_per_gather = 0; set synchronize_seqscans = off; set synchronous_commit = off`;

const BEGIN = "begin isolation level repeatable read";

const NO_PRIVILEGE = "42501";
/**
 * The SQLSTATE codes for a row that the service has changed, or a table that it has dropped, since the transaction
 * began.
 */
const OVERTAKEN = ["40001", "42P01"];

export async function openRestorable(url: string, signal: AbortSignal): Promise<OpenedDatabase | string> {
  const sessions = await renewedSession(() => PostgresSession.open(url, { signal, name: "idemproof-checkpoints" }));
  const session = await sessions.current();
  try {
    await session.query(SETTINGS);
    // Disable sequence caches, because values cached by the service's sessions would survive a restore.
    for (const { stored, isCached } of (await readSchema(session)).sequences)
      if (isCached) await session.query(`alter sequence ${stored} cache 1`);
    return new RestorableDatabase(sessions, session, (name) => openRestorable(withDatabase(url, name), signal));
  } catch (error) {
    await sessions[Symbol.asyncDispose]();
    if (sqlStateOf(error) !== NO_PRIVILEGE) throw error;
    return "its user may not switch off triggers: use a superuser, or run `grant set on parameter session_replication_role to USER`";
  }
}

class RestorableDatabase implements OpenedDatabase {
  readonly #open: DatabaseList["open"];
  readonly #sessions: RenewedSession;
  /** Each reading builds on the one before it. */
  readonly #queue = new SerialQueue();
  readonly #laterSchemas = new LaterSchemas();
  #session: PostgresSession;
  #reader: StateReader;
  #listing: string | undefined;

  constructor(sessions: RenewedSession, session: PostgresSession, open: DatabaseList["open"]) {
    this.#open = open;
    this.#sessions = sessions;
    this.#session = session;
    this.#reader = new StateReader(session);
  }

  read(): Promise<StoreState> {
    return this.#attempt(async () => (await this.#reader.readQuickly()) ?? this.#readInFull());
  }

  async write(state: StoreState): Promise<void> {
    await this.writeAndRead(state);
  }

  async writeAndRead(state: StoreState): Promise<StoreState> {
    const written = await this.#attempt(async () => {
      const quick = await this.#reader.readQuickly(BEGIN);
      const present = quick ?? (await this.#reader.read());
      const { tables, sequences, namespaces } = this.#reader.schema;
      if (await this.#laterSchemas.restore(this.#session, namespaces, state)) return undefined;
      const ofTables = tables.flatMap((table) => {
        const rewrite = rewriteOf(present.tables.get(table.name), state.tables.get(table.name));
        return rewrite === null ? [] : this.#rewriting(table, rewrite);
      });
      const ofSequences = sequences.flatMap((sequence) => {
        const sign = BigInt(sequence.step) < 0n ? -1n : 1n;
        const next = state.counters.get(sequence.name) ?? sign * BigInt(sequence.start);
        return next === present.counters.get(sequence.name) ? [] : this.#setting(sequence, sign * next);
      });
      const saved = state.hidden as Hidden | undefined;
      const ofObjects = restoringLargeObjects(this.#reader.hidden.largeObjects, saved?.largeObjects ?? []);
      // A materialized view cannot be written. Refresh it, so that it at least loses the rows of later requests.
      const marks = new Map(saved?.views.map(({ stored, mark }) => [stored, mark]));
      const ofViews = this.#reader.hidden.views.flatMap(({ stored, mark }) =>
        marks.get(stored) === mark ? [] : `refresh materialized view ${stored}`,
      );
      const statements = [...ofTables, ...ofObjects, ...ofViews, ...ofSequences, ...this.#reader.tidying, "commit"];
      if (quick) return (await this.#reader.readQuickly(...statements)) ?? this.#readInFull();
      // Do not read quickly here, because the full read above may have made the quick-read SQL function outdated.
      await this.#session.query(statements.join(";"));
      return this.#readInFull();
    });
    // The schemas have changed, so their rows come next.
    return written ?? this.writeAndRead(state);
  }

  async databaseList(): Promise<DatabaseList> {
    this.#listing = await listingFor(await this.#sessions.current());
    let found: readonly ListedDatabase[] = [];
    return {
      names: async () => {
        found = await this.#databases();
        return found.map(({ name }) => name);
      },
      visitsOf: (name) => found.find((one) => one.name === name)?.visits ?? undefined,
      open: this.#open,
      [Symbol.asyncDispose]: async () => undefined,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reader[Symbol.asyncDispose]();
    await this.#sessions[Symbol.asyncDispose]();
  }

  /** A checkpoint calls `read` and this method together. Let `read` go first, and reuse the list that it fetches. */
  async #databases(): Promise<readonly ListedDatabase[]> {
    const askedAt = performance.now();
    await nextTurn();
    return this.#queue.run(async () => {
      const { listed } = this.#reader;
      if (listed && listed.at >= askedAt) return listed.databases;
      const session = await this.#sessions.current();
      return (await session.query({ name: "databases", text: `select ${this.#listing} as list` })).rows[0].list;
    });
  }

  async #readInFull(): Promise<StoreState> {
    await this.#session.query(BEGIN);
    const state = await this.#reader.read();
    await this.#session.query("commit");
    return state;
  }

  /** Rolls back if `work` fails, and repeats it if the service has interfered. */
  #attempt<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#queue.run(async () => {
      await this.#followSession();
      return tryAgainOn([...OVERTAKEN, ...NO_FUNCTION], async () => {
        await this.#reader.prepare(this.#listing);
        return work().catch(async (error: unknown) => {
          await this.#session.query("rollback");
          throw error;
        });
      });
    });
  }

  /**
   * After a reconnect, a new reader reads all rows again. The write log is an unlogged table, so a crash empties it.
   */
  async #followSession(): Promise<void> {
    const session = await this.#sessions.current();
    if (session === this.#session) return;
    await session.query(SETTINGS);
    await this.#reader[Symbol.asyncDispose]();
    this.#session = session;
    this.#reader = new StateReader(session);
  }

  #rewriting({ name, stored, source, columns, triggers }: RestoredTable, { removed, added }: Rewrite): string[] {
    // Leave out columns that were added after the checkpoint, so that they get their default values.
    const given = columns.filter((column) => !column.isGenerated && added[0]?.[column.name] !== undefined);
    const values = JSON.stringify(added.map((row) => given.map((column) => row[column.name])));
    const insert = `insert into ${stored} (${given.map(({ quoted }) => quoted)}) overriding system value
      select ${given.map(({ type }, at) => `(cells->>${at})::${type}`)}
      from jsonb_array_elements(${literalOf(values)}) cells`;
    return [
      ...triggers.map(({ off }) => off),
      `delete from ${source} where ${removed === "all" ? "true" : this.#reader.conditionFor(name, removed)}`,
      ...(added.length > 0 ? [insert] : []),
      ...triggers.map(({ on }) => on),
    ];
  }

  #setting({ stored, min, max }: Sequence, next: bigint): string {
    const limit = next > BigInt(max) ? max : next < BigInt(min) ? min : null;
    return `select setval(${literalOf(stored)}, ${limit ?? next}, ${limit !== null})`;
  }
}
