/** Restores a SQLite file with statements, because its service would not notice that the file was replaced. */
import { statSync } from "node:fs";
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";
import { rowsOf } from "../../model/run/table-state.ts";
import { editedRows, RESTORE_LOCK_MS } from "../restoring.ts";
import { sqlText } from "../written-row.ts";
import { headOf } from "./file-copy.ts";
import type { TextRow } from "./file-process.ts";
import { contentOf, inserting, type SavedTable, SCHEMA, SEQUENCES, savedTable, tablesIn } from "./saved-table.ts";
import { quoted } from "./table-shapes.ts";
import { WatchedFile } from "./watched-file.ts";

type Saved = ReadonlyMap<string, SavedTable>;

const TRIGGERS = "select name, sql from watched.sqlite_schema where type = 'trigger'";
const COUNTED = "select name from watched.sqlite_schema where type = 'table' and sql like '%autoincrement%'";
/** Two writes within this time may give a file the same time. */
const FILE_CLOCK_MS = 20;

export class RestorableFile implements RestorableStore {
  readonly #path: string;
  readonly #file: WatchedFile;
  #version: string | null = null;
  #saved: Saved = new Map();
  #counters: StoreState["counters"] = new Map();
  #triggers: readonly TextRow[] = [];

  /** `scratch`: the scratch folder of the replicas that use the file. */
  constructor(path: string, signal: AbortSignal, scratch?: string) {
    this.#path = path;
    this.#file = new WatchedFile(path, signal, { timeoutMs: RESTORE_LOCK_MS, scratch });
  }

  async read(): Promise<StoreState> {
    const version = versionOf(this.#path);
    if (version === null || version !== this.#version) await this.#readFile();
    this.#version = version;
    return { tables: shownOf(this.#saved), counters: this.#counters, hidden: this.#saved };
  }

  async write({ tables, counters, hidden = new Map() }: StoreState): Promise<void> {
    const saved = hidden as Saved;
    const edited = editedRows(shownOf(saved), tables);
    await this.read();
    const ofTables = [...this.#saved.values()].flatMap(({ name, content }) => {
      const wanted = tables.get(name)?.rows.size === 0 ? undefined : saved.get(name);
      const isSame = (wanted?.content ?? "") === content && !rowsOf(wanted?.state).some((row) => edited.has(row));
      if (isSame || name === SEQUENCES) return [];
      return [`delete from watched.${quoted(name)}`, ...(wanted === undefined ? [] : inserting(wanted, edited))];
    });
    if (ofTables.length === 0 && [...this.#counters].every(([name, next]) => next === (counters.get(name) ?? 1n)))
      return;
    // No statement switches triggers off.
    await this.#file.write([
      ...this.#triggers.map(([name]) => `drop trigger watched.${quoted(String(name))}`),
      ...ofTables,
      ...(this.#saved.has(SEQUENCES) ? setting(counters) : []),
      ...this.#triggers.map(([, sql]) => String(sql).replace(/^create trigger /i, "$&watched.")),
    ]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file[Symbol.asyncDispose]();
  }

  async #readFile(): Promise<void> {
    const [schema = [], triggers = [], counted = []] = await this.#file.read([SCHEMA, TRIGGERS, COUNTED]);
    const tables = tablesIn(schema);
    const contents = await this.#file.read(tables.map(contentOf));
    const saved = tables.map((table, at) =>
      savedTable(table, contents[at]?.[0]?.[0] ?? "", this.#saved.get(table.name)),
    );
    this.#saved = new Map(saved.map((table) => [table.name, table]));
    this.#triggers = triggers;
    const last = new Map(rowsOf(this.#saved.get(SEQUENCES)?.state).map(({ name, seq }) => [name, seq]));
    this.#counters = new Map(counted.map(([name]) => [String(name), BigInt(last.get(name) ?? 0) + 1n]));
  }
}

/** Changes with each commit: the headers of the file and of the WAL's index count them. Null: it is too early to tell. */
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
