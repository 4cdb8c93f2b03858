/**
 * Reads the changes of a Redis server from its replication stream. After a restart or a failover, the log starts again
 * from the remaining keys. Lost keys, and writes before the log reconnects, do not count as changes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { unreadWriteText } from "../../../model/run/watch-gaps.ts";
import type { UnreadWrite } from "../../../model/run/writes.ts";
import { retry } from "../../retry.ts";
import type { ChangeLog, Commit, RowRewrite, StoredRow, Values } from "../changes/change-log.ts";
import { LogMarks } from "../log-marks.ts";
import type { ChangeLogOptions } from "../store.ts";
import { Backlog } from "./backlog.ts";
import { CommitBuilder } from "./commit-builder.ts";
import { RedisConnection } from "./connection.ts";
import { readAllValues } from "./key-values.ts";
import { Keyspace } from "./keyspace.ts";
import { Replication } from "./replication.ts";
import { rewriteKey } from "./rewrite.ts";
import { apply } from "./writes.ts";

/**
 * How long to wait for a server that a fault has stopped. A user's own server also waits five seconds for more replicas
 * before it replicates.
 */
const PATIENCE_MS = 30_000;
const PAUSE_MS = 5;
/** A load run remembers at most this many rows, so that its memory does not grow. */
const ENDLESS_ROWS_MAX = 20_000;

/** The state of one replication, which lasts until a restart or a failover. */
interface Following {
  readonly stream: Replication;
  readonly connection: RedisConnection;
  readonly backlog: Backlog;
  /** The number to add to this replication's offsets to get positions in the change log. */
  readonly base: bigint;
}

export async function openChangeLog(url: string, options: ChangeLogOptions): Promise<ChangeLog | string> {
  if (options.isOwnDatabase && url === process.env["IDEMPROOF_REDIS_URL"])
    return "writes to Redis are not watched, because all environments share the server of IDEMPROOF_REDIS_URL";
  const log = new RedisLog(url, options);
  try {
    await log.start();
    return log;
  } catch (error) {
    await log[Symbol.asyncDispose]();
    options.signal.throwIfAborted();
    return `writes to Redis are not watched, because it cannot be followed as a replica: ${messageOf(error)}`;
  }
}

class RedisLog implements ChangeLog {
  readonly #url: string;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  /** The watched database. Null means all databases, for a server that belongs to the run. */
  readonly #database: number | null;
  readonly #keys: Keyspace;
  readonly #marks = new LogMarks();
  readonly #builder: CommitBuilder;
  #following: Following | null = null;
  #commits: Commit[] = [];
  #reached = 0n;
  readonly #queue = new SerialQueue();

  constructor(url: string, { signal, isOwnDatabase, isEndless, values = [] }: ChangeLogOptions) {
    this.#url = url;
    this.#signal = AbortSignal.any([signal, this.#ended.signal]);
    this.#database = isOwnDatabase ? null : Number(new URL(url).pathname.slice(1));
    this.#keys = new Keyspace(values, isEndless ? ENDLESS_ROWS_MAX : Infinity);
    this.#builder = new CommitBuilder(this.#keys);
  }

  async start(): Promise<void> {
    await this.#end();
    this.#marks.start(() => this.#end());
  }

  get omitted(): readonly string[] {
    return this.unread.map(unreadWriteText);
  }

  get unread(): readonly UnreadWrite[] {
    return [...this.#builder.unread].map(([table, command]) => ({ table, command }));
  }

  get lost(): readonly string[] {
    return [...this.#builder.unread.keys()];
  }

  tables() {
    return this.#keys.tables();
  }

  present({ values }: StoredRow): Values | null {
    const { entry } = this.#keys.locate(values["key"] ?? "") ?? {};
    return entry === undefined ? null : { ...values, expires_at: entry.expiresAt };
  }

  get rewrite(): RowRewrite | undefined {
    if (this.#database !== null) return undefined;
    return (row, cells) => rewriteKey(this.#url, this.#keys.locate(row.values["key"] ?? "")?.database ?? 0, row, cells);
  }

  mark(): void {
    this.#marks.mark();
  }

  position(): Promise<bigint> {
    return this.#patiently(() => this.#end());
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    await this.#patiently(async () => {
      const position = await this.#end();
      const following = this.#following;
      if (following === null) throw new Error("Redis ended the replication");
      await this.#until(following.stream, () => {
        this.#collect();
        const offset = Number(position - following.base);
        return following.backlog.hasPassed(offset) && !this.#builder.isComparing(position);
      });
    });
    yield this.#commits.splice(0);
  }

  /** Returns the position of the log's end. Starts replication first if necessary. */
  #end(): Promise<bigint> {
    return this.#queue.run(async () => {
      const { stream, connection } = this.#following ?? {};
      if (stream?.failure !== null || !connection?.isOpen) this.#leave();
      this.#following ??= await this.#follow();
      const askedMs = Date.now();
      const role = await this.#following.connection.ask<readonly unknown[]>("ROLE");
      const offset = role.find((one) => typeof one === "number");
      const position = this.#following.base + BigInt(offset ?? 0);
      this.#marks.note(position, askedMs);
      return position;
    });
  }

  async #follow(): Promise<Following> {
    this.#signal.throwIfAborted();
    if (this.#database === null) await withoutDelay(this.#url);
    const stream = new Replication(this.#url);
    let connection: RedisConnection | undefined;
    try {
      await this.#until(stream, () => stream.id !== "");
      connection = await RedisConnection.open(this.#url);
      const { info, offset, commands } = await readAllValues(connection, this.#database);
      if (!info.includes(stream.id)) throw new Error("it was replaced meanwhile");
      this.#keys.clear();
      for (const words of commands) {
        if (words[0] === "select") this.#keys.database = Number(words[1]);
        else apply(this.#keys, words, Date.now());
      }
      this.#keys.takeChanges();
      const backlog = new Backlog(stream, connection, offset, this.#database);
      // `base` is higher than all earlier positions.
      return { stream, connection, backlog, base: this.#reached + this.#marks.last + 1n };
    } catch (error) {
      stream[Symbol.dispose]();
      connection?.[Symbol.dispose]();
      throw error;
    }
  }

  #collect(isLast = false): void {
    if (this.#following === null) return;
    const { backlog, base } = this.#following;
    for (const [transaction, later] of backlog.take(isLast)) {
      const position = base + BigInt(transaction.offset);
      const time = { position, fromMs: this.#marks.fromMsOf(position), atMs: transaction.arrivedMs };
      this.#reached = position;
      this.#commits.push(...this.#builder.commitsOf(transaction, later, time));
    }
  }

  #leave(): void {
    this.#collect(true);
    this.#following?.stream[Symbol.dispose]();
    this.#following?.connection[Symbol.dispose]();
    this.#following = null;
  }

  async #until(stream: Replication, holds: () => boolean): Promise<void> {
    const end = performance.now() + PATIENCE_MS;
    while (!holds()) {
      if (stream.failure !== null) throw stream.failure;
      if (performance.now() > end) throw new Error(`the replication stream did not arrive within ${PATIENCE_MS} ms`);
      await sleep(PAUSE_MS, undefined, { signal: this.#signal });
    }
  }

  #patiently<Value>(work: () => Promise<Value>): Promise<Value> {
    return retry(work, { pauseMs: PAUSE_MS, withinMs: PATIENCE_MS, signal: this.#signal });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#marks[Symbol.dispose]();
    this.#ended.abort();
    await this.#queue.settled();
    this.#leave();
  }
}

/**
 * Stops a server from a compose file from waiting for more replicas. If it rejects the setting, replication only starts
 * later.
 */
async function withoutDelay(url: string): Promise<void> {
  using connection = await RedisConnection.open(url);
  await connection.ask("CONFIG", "SET", "repl-diskless-sync-delay", "0").catch(() => undefined);
}
