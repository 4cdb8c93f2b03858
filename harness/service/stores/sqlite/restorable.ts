/** Restores a SQLite database with SQL statements, because the running service would not notice a replaced file. */
import { statSync } from "node:fs";
import type { RestorableStore, StoreState } from "../../../model/run/store-state.ts";
import type { PassingLog } from "../changes/change-log.ts";
import { isLockTimeout } from "../open-transaction.ts";
import { editedRows, RESTORE_LOCK_MS, WATCH_TRIES_MAX, worthWatching } from "../restoring.ts";
import { sqlText } from "../written-row.ts";
import { headOf } from "./file-copy.ts";
import { noteOwnTriggers } from "./own-triggers.ts";
import { SEQUENCES } from "./restored-schema.ts";
import { adding, rewriting } from "./saved-table.ts";
import { type Saved, StateReader } from "./state-reader.ts";
import { quoted } from "./table-shapes.ts";
import { openPassingLog } from "./trigger-log.ts";
import { WatchedFile } from "./watched-file.ts";
import { forgetting, NOTE, watching } from "./write-log.ts";

/** Two writes within this interval may leave a file with the same modification time. */
const FILE_CLOCK_MS = 20;

export class RestorableFile implements RestorableStore {
  readonly #path: string;
  readonly #file: WatchedFile;
  readonly #reader: StateReader;
  #version: string | null = null;
  #watchTriesLeft: number;

  /**
   * `scratch` is the scratch folder of the replicas that use the file. If `logsWrites` is set, large tables get
   * triggers that log their writes.
   */
  constructor(path: string, signal: AbortSignal, scratch?: string, logsWrites = false) {
    this.#path = path;
    this.#file = new WatchedFile(path, signal, { timeoutMs: RESTORE_LOCK_MS, scratch });
    this.#reader = new StateReader(this.#file, path);
    this.#watchTriesLeft = logsWrites ? WATCH_TRIES_MAX : 0;
  }

  async read(): Promise<StoreState> {
    const hasChanged = (version: string | null): boolean => version === null || version !== this.#version;
    // Add triggers only after a change, so that a file that the service only reads stays untouched.
    if (hasChanged(versionOf(this.#path))) await this.#watchLargeTables();
    const version = versionOf(this.#path);
    if (hasChanged(version)) await this.#reader.read();
    this.#version = version;
    const { saved, counters } = this.#reader;
    const idTables = new Map([...counters.keys()].map((name) => [name, name]));
    return { tables: shownOf(saved), counters, idTables, hidden: saved };
  }

  async write({ tables, counters, hidden = new Map() }: StoreState): Promise<void> {
    const saved = hidden as Saved;
    const present = await this.read();
    const { schema, anchor } = this.#reader;
    const ofTables = [...this.#reader.saved.values()].flatMap((table) => {
      if (table.name === SEQUENCES) return [];
      const wanted = tables.get(table.name)?.rows.size === 0 ? undefined : saved.get(table.name);
      const edited = editedRows(new Map(wanted && [[table.name, wanted.state]]), tables);
      return [...rewriting(table, wanted, edited), ...adding(wanted, tables.get(table.name))];
    });
    if (ofTables.length === 0 && [...present.counters].every(([name, next]) => next === (counters.get(name) ?? 1n)))
      return;
    // Drop and recreate the service's triggers, because no statement can disable them.
    const triggers = schema.triggers.filter(({ name }) => !name.startsWith(NOTE));
    await this.#file.write([
      ...triggers.map(({ name }) => `drop trigger watched.${quoted(name)}`),
      ...ofTables,
      ...(this.#reader.saved.has(SEQUENCES) ? setting(counters) : []),
      ...triggers.map(({ sql }) => sql.replace(/^create trigger /i, "$&watched.")),
      ...(anchor ? [forgetting(anchor)] : []),
    ]);
    noteOwnTriggers(this.#path, 2 * triggers.length);
  }

  openLog(): Promise<PassingLog> {
    return openPassingLog(this.#file);
  }

  /** Whether the service holds the lock for writing during all of `withinMs`. Each try waits `RESTORE_LOCK_MS`. */
  async staysLocked(withinMs: number): Promise<boolean> {
    for (let leftMs = withinMs; leftMs > 0; leftMs -= RESTORE_LOCK_MS)
      if (!(await this.#file.write([]).then(() => false, isLockTimeout))) return false;
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#reader[Symbol.dispose]();
    const own = this.#reader.schema.triggers.filter(({ name }) => name.startsWith(NOTE));
    const dropping = own.map(({ name }) => `drop trigger if exists watched.${quoted(name)}`);
    // Ignore errors, because a leftover trigger is harmless and is removed with the file.
    if (own.length > 0) await this.#file.write(dropping).catch(() => undefined);
    await this.#file[Symbol.asyncDispose]();
  }

  async #watchLargeTables(): Promise<void> {
    const { unwatched, saved } = this.#reader;
    const large = worthWatching(unwatched, ({ name }) => saved.get(name)?.exact.size ?? 0);
    if (large.length === 0 || this.#watchTriesLeft === 0) return;
    this.#watchTriesLeft -= 1;
    // Ignore a failure, as when the service holds the lock. The tables are then read in full again.
    await this.#file.write(watching(large)).catch(() => undefined);
  }
}

/**
 * Returns a version that changes with each commit, from the commit counters in the headers of the file and its WAL
 * index. Returns null if the last write is too recent to be sure.
 */
function versionOf(path: string): string | null {
  const times = [path, `${path}-wal`].map((one) => statSync(one, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  if (Math.max(...times) > Date.now() - FILE_CLOCK_MS) return null;
  return [...times, headOf(path).toString("hex"), headOf(`${path}-shm`).toString("hex")].join();
}

function shownOf(saved: Saved): StoreState["tables"] {
  return new Map([...saved.values()].filter(({ isInternal }) => !isInternal).map(({ name, state }) => [name, state]));
}

function setting(counters: StoreState["counters"]): readonly string[] {
  const inserts = [...counters].map(
    ([name, next]) => `insert into watched.${SEQUENCES} values (${sqlText(name)}, ${next - 1n})`,
  );
  return [`delete from watched.${SEQUENCES}`, ...inserts];
}
