/**
 * The changes of a PostgreSQL database during a run, from a logical replication slot. On the run's own server the slot
 * is permanent, so that it survives a crash. On any other server it is temporary: the server drops it with the session,
 * however Idemproof ends.
 */

import { randomBytes } from "node:crypto";
import { messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { type ChangeLog, type Commit, type RowChange, truncationOf } from "../changes/change-log.ts";
import { watchUnseen } from "../changes/unseen-tables.ts";
import { ServerClock } from "../server-clock.ts";
import type { ChangeLogOptions } from "../store.ts";
import type { Cell } from "../written-row.ts";
import { type DecodedChange, decodedChange, truncatedTables } from "./decoded-change.ts";
import { isLoneMessage, LogicalMessages } from "./logical-messages.ts";
import { presentRows, WITHOUT_EVENT_TRIGGERS, withFullIdentity } from "./old-rows.ts";
import { rewriteAt } from "./rewrite.ts";
import { columnOf, RowMemory } from "./row-memory.ts";
import { DatabaseError, PostgresSession, statementLimit } from "./session.ts";
import { BATCH_LINES, slotLines } from "./slot-lines.ts";
import { type StoredTable, storedTables } from "./table-shapes.ts";

/** The timeout for creating the slot, which waits for all open transactions that have written. */
const SLOT_MS = 5_000;
const READ_MS = 60_000;

const UNKNOWN_ROWS =
  "some updates were not judged, because the old values of their rows are unknown in these tables without `replica identity full`";

const POSITION = "pg_current_wal_insert_lsn() - '0/0'";
const IS_FLUSHED = "pg_current_wal_flush_lsn() >= pg_current_wal_insert_lsn()";
const CLOCK_MS = "extract(epoch from clock_timestamp()) * 1000";

/** Opens the change log, or returns the reason why this user cannot read one. */
export async function openChangeLog(url: string, options: ChangeLogOptions): Promise<ChangeLog | string> {
  const log = new SlotLog(url, options);
  try {
    await log.start();
    return log;
  } catch (error) {
    await log[Symbol.asyncDispose]();
    options.signal.throwIfAborted();
    return `PostgreSQL gave no change stream (${messageOf(error)}): it needs wal_level = logical and a user with REPLICATION`;
  }
}

class SlotLog implements ChangeLog {
  changedUnseen = async (): Promise<readonly string[]> => [];
  readonly #url: string;
  readonly #options: ChangeLogOptions;
  readonly #slot = `idemproof_${randomBytes(8).toString("hex")}`;
  readonly #memory: RowMemory;
  readonly #messages = new LogicalMessages();
  readonly #clock = new ServerClock(async () => Number(await this.#value(CLOCK_MS)));
  /** All unread log entries were written after this time. */
  #lastMs = Date.now();
  #session: Promise<PostgresSession> | null = null;
  readonly #queue = new SerialQueue();
  #tables: ReadonlyMap<string, StoredTable> = new Map();
  /** The row layouts that were already compared with the catalogue. */
  readonly #seen = new Set<string>();
  /** The position of the last commit read. After a crash, the slot repeats commits that it has already returned. */
  #readUntil = 0n;

  constructor(url: string, options: ChangeLogOptions) {
    this.#url = url;
    this.#options = options;
    this.#memory = new RowMemory(options.isEndless);
  }

  get omitted(): readonly string[] {
    const unlogged = [...this.#tables.values()].flatMap(({ isUnlogged, shape }) => (isUnlogged ? shape.name : []));
    const unknown = [...this.#memory.unknown].sort().join(", ");
    return [
      ...(unlogged.length === 0 ? [] : [`unlogged tables have no change stream: ${unlogged.join(", ")}`]),
      ...(unknown === "" ? [] : [`${UNKNOWN_ROWS}: ${unknown}`]),
    ];
  }

  async start(): Promise<void> {
    const { isOwnServer, isOwnDatabase } = this.#options;
    const session = await this.#connected();
    if (!isOwnServer) await checkDirect(session);
    await this.#clock.compare();
    await session.query(
      `${statementLimit(SLOT_MS)}; select pg_create_logical_replication_slot('${this.#slot}', 'test_decoding', ${!isOwnServer})`,
    );
    this.#tables = await storedTables(session);
    if (isOwnDatabase) this.#tables = await withFullIdentity(session, this.#tables);
    for await (const [table, cells] of presentRows(session, this.#tables)) this.#memory.remember(table, cells);
    const unlogged = [...this.#tables].filter(([, { isUnlogged }]) => isUnlogged);
    this.changedUnseen = await watchUnseen(
      unlogged.map(([stored, { shape }]) => [shape.name, () => this.#digest(stored)]),
    );
  }

  /** Each write gives its row a new `xmin`. */
  #digest(stored: string): Promise<string> {
    return this.#value(`select concat(count(*), ' ', sum(xmin::text::bigint)) from ${stored}`);
  }

  get rewrite() {
    return this.#options.isOwnDatabase ? rewriteAt(this.#url, this.#options.signal) : undefined;
  }

  tables() {
    return [...[...this.#tables.values()].map(({ shape }) => shape), ...this.#messages.tables()];
  }

  async position(): Promise<bigint> {
    return BigInt(await this.#value(POSITION));
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    // Reading consumes the slot, so it cannot be retried. This query comes first, and reconnects if a fault has ended
    // the session.
    await this.#clock.compare();
    const session = await this.#connected();
    if (this.#options.isOwnDatabase && (await this.#value(IS_FLUSHED)) === "false") await flush(session);
    for (let isFull = true; isFull; ) {
      const rows = await slotLines(session, this.#slot);
      const readMs = Date.now();
      isFull = rows.length >= BATCH_LINES / 2;
      const commits: Commit[] = [];
      let lines: string[] = [];
      for (const { position, data } of rows) {
        lines.push(data);
        const isCommit = data.startsWith("COMMIT");
        if (!isCommit && !isLoneMessage(data)) continue;
        const changes = BigInt(position) > this.#readUntil ? await this.#changesIn(lines, session) : [];
        lines = [];
        // A message outside a transaction has no timestamp. It was written after the previous commit.
        const bounds = isCommit ? this.#clock.bounds(timeIn(data)) : { fromMs: this.#lastMs, atMs: readMs };
        this.#lastMs = Math.max(this.#lastMs, bounds.fromMs);
        if (changes.length === 0) continue;
        this.#readUntil = BigInt(position);
        commits.push({ position: this.#readUntil, ...bounds, changes });
      }
      yield commits;
    }
  }

  async #changesIn(lines: readonly string[], session: PostgresSession): Promise<RowChange[]> {
    const changes: RowChange[] = [];
    for (const line of lines) {
      const message = this.#messages.changeIn(line);
      if (message !== null) changes.push(message);
      changes.push(...this.#truncations(truncatedTables(line)));
      const decoded = decodedChange(line);
      if (decoded === null) continue;
      const table = await this.#tableOf(decoded, session);
      if (table !== undefined) changes.push(this.#memory.completed(table, decoded));
    }
    return changes;
  }

  /** If only some partitions of a table are truncated, the change counts as a delete of unknown rows. */
  #truncations(stored: readonly string[]): readonly RowChange[] {
    const shapes = stored.flatMap((name) => this.#tables.get(name)?.shape ?? []);
    return [...new Map(shapes.map((shape) => [shape.name, shape])).values()].map((table) =>
      [...this.#tables].every(([name, { shape }]) => shape.name !== table.name || stored.includes(name))
        ? truncationOf(table)
        : { table, kind: "delete", before: null, after: null },
    );
  }

  /** Finds dropped tables in the catalogue, because the log has no line for `drop table`. */
  async dropped(): Promise<readonly string[]> {
    const tables = [...this.#tables.values()];
    const ids = `'{${tables.map(({ oid }) => oid).join()}}'`;
    const left = await this.#value(`select string_agg(oid::text, ',') from pg_class where oid = any(${ids})`);
    const kept = new Set(left.split(","));
    return tables.flatMap(({ oid, shape }) => (kept.has(oid) ? [] : shape.name));
  }

  /**
   * Looks up a table, and rereads the catalogue if the service has added tables or columns. Returns undefined if the
   * table no longer exists.
   */
  async #tableOf({ table: name, after }: DecodedChange, session: PostgresSession): Promise<StoredTable | undefined> {
    const known = this.#tables.get(name);
    const form = `${name} ${after?.length} ${after?.at(-1)?.column}`;
    const isKnown = (cell: Cell): boolean => known?.shape.columns[columnOf(cell)] !== undefined;
    if (this.#seen.has(form)) return known;
    this.#seen.add(form);
    if (known !== undefined && (after ?? []).every(isKnown)) return known;
    const tables = await storedTables(session);
    const table = tables.get(name);
    this.#tables = new Map([...tables, ...this.#tables, ...(table === undefined ? [] : [[name, table] as const])]);
    return table ?? known;
  }

  async #value(expression: string): Promise<string> {
    // Queue the query, because a session can run only one at a time.
    const asked = this.#queue.run(() => this.#query<{ value: string }>(`select (${expression})::text as value`));
    return (await asked).rows[0]?.value ?? "";
  }

  async #query<Row extends object>(sql: string): Promise<{ readonly rows: readonly Row[] }> {
    try {
      return await (await this.#connected()).query<Row>(sql);
    } catch (error) {
      // Do not reconnect, because a temporary slot ends with its session.
      if (!this.#options.isOwnServer) throw error;
      await this[Symbol.asyncDispose]();
      return (await this.#connected()).query<Row>(sql);
    }
  }

  #connected(): Promise<PostgresSession> {
    // Name the session after the run's database. The process that drops the database first ends such sessions, because
    // an active slot would block the drop.
    const name = this.#options.isOwnDatabase ? new URL(this.#url).pathname.slice(1) : "idemproof";
    this.#session ??= PostgresSession.open(this.#url, { signal: this.#options.signal, statementMs: READ_MS, name });
    return this.#session;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const opened = this.#session;
    this.#session = null;
    // Ignore a session that failed to open. There is nothing to close.
    await (await opened?.catch(() => null))?.[Symbol.asyncDispose]();
  }
}

/** Parses the time in milliseconds from a line such as `COMMIT 741 (at 2026-01-31 12:00:00.123456+00)`. */
function timeIn(line: string): number {
  const [, seconds, fraction = "0", zone] = /\(at (.+?)(\.\d+)?([+-][\d:]+)\)/.exec(line) ?? [];
  return Date.parse(`${seconds}${zone}`) + 1000 * Number(fraction);
}

/**
 * Flushes the log, because the slot shows only what is on disk. A message outside a transaction or an asynchronous
 * commit can take seconds to get there. A transaction that drops a table always waits for the disk.
 */
async function flush(session: PostgresSession): Promise<void> {
  try {
    await session.query(
      `${WITHOUT_EVENT_TRIGGERS}; set local synchronous_commit = local; create temporary table idemproof () on commit drop`,
    );
  } catch (error) {
    // Ignore database errors, because a fault may refuse all writes. A later read returns the remaining changes.
    if (!(error instanceof DatabaseError)) throw error;
  }
}

/**
 * Rejects a connection pooler, which would keep the session and its slot after the run. A pooler is recognised by its
 * fake process id.
 */
async function checkDirect(session: PostgresSession): Promise<void> {
  const { rows } = await session.query<{ pid: number }>("select pg_backend_pid() as pid");
  if (rows[0]?.pid === (session as { readonly processID?: number }).processID) return;
  throw new Error("the URL leads to a connection pooler, which would keep the replication slot after the run");
}
