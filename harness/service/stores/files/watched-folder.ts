/**
 * Converts file changes in a folder to row changes. Files that match one name pattern, such as `receipt-*.txt`, form
 * one table.
 */
import { fstatSync, type Stats } from "node:fs";
import { relative, sep } from "node:path";
import { FILE_TABLE, isListed } from "../../../model/run/writes.ts";
import { PATH_COLUMN, type RowChange, type TableShape } from "../changes/change-log.ts";
import { idsIn } from "../changes/operation-names.ts";
import { type FileReader, isSqlite, readIfThere } from "./file-reader.ts";
import { FolderWatch, statOf } from "./folder-watch.ts";
import { ENTRY_COLUMN, type EntryChange } from "./known-entries.ts";
import { LineFile } from "./line-file.ts";
import { Patterns } from "./path-pattern.ts";
import { WholeFile } from "./whole-file.ts";

export interface FolderOptions {
  readonly root: string;
  /** True if other test environments may write to the same folder. */
  readonly isShared: boolean;
  /** The paths to ignore because Idemproof writes them itself. */
  readonly skipped: readonly string[];
  /** The patterns from `tables.ignore` in the target file. */
  readonly ignored: readonly string[];
}

export interface FileChange {
  readonly changes: readonly RowChange[];
  /** When the file was written, according to the file system's clock. */
  readonly writtenMs: number;
}

interface Known {
  readonly reader: FileReader;
  readonly table: string;
  readonly isFixed: boolean;
  readonly sharing: TableShape["sharing"];
}

/** Ignored files: SQLite has its own change log, and the others are process files, not data. */
const NO_DATA = /(-wal|-shm|-journal|\.(pid|pyc|sqlite3?))$|(^|\/)history\.ndjson$/;
const LINES = /\.(log|ndjson|jsonl)$/;
/** The total number of bytes that may be read when watching begins. */
const FIRST_BYTES_MAX = 4 * 2 ** 20;
/** The most files to track. Above it, the least recently written files with an id in their name are dropped. */
const FILES_MAX = 20_000;
/** How far a file's timestamp can lag behind the system clock. */
export const FILE_CLOCK_MS = 10;

export class WatchedFolder implements Disposable {
  /** The file tables that are no longer tracked, each with the reason. */
  readonly lost = new Map<string, string>();
  readonly tables = new Map<string, TableShape>();
  /** When a file was last written before the watch began. */
  writtenMs = 0;
  readonly #options: FolderOptions;
  readonly #watch: FolderWatch;
  readonly #patterns = new Patterns();
  readonly #files = new Map<string, Known>();
  /** The initial sizes of the files whose content was not read at the start. */
  readonly #firstSizes = new Map<string, number>();
  #forgottenMs = 0;

  constructor(options: FolderOptions) {
    this.#options = options;
    this.#watch = new FolderWatch(options.root, options.skipped);
  }

  /** The first folder that is not watched, because the project is too large. */
  get leftOut(): string | null {
    return this.#watch.leftOut && this.#nameOf(this.#watch.leftOut);
  }

  /**
   * Starts watching. It reads only files written since `recentMs`, because the service is likely to change those again.
   */
  begin(recentMs: number): void {
    const files = this.#watch.begin().flatMap((path) => {
      const found = NO_DATA.test(path) ? undefined : statOf(path);
      return found === undefined ? [] : { path, size: found.size, atMs: found.ctimeMs };
    });
    let bytes = 0;
    for (const { path, size, atMs } of files.sort((one, other) => other.atMs - one.atMs)) {
      const isRead = atMs >= recentMs && bytes + size <= FIRST_BYTES_MAX;
      if (isRead) bytes += size;
      if (isRead) this.#read(path);
      else this.#firstSizes.set(path, size);
      if (!isRead || this.#files.has(path)) this.writtenMs = Math.max(this.writtenMs, atMs);
    }
    // Reset the files that cannot be tracked. They matter only if they change later.
    for (const [path, { table }] of this.#files) if (this.lost.has(table)) this.#files.delete(path);
    this.lost.clear();
    this.tables.clear();
  }

  changes(sinceMs: number, isComplete: boolean): readonly FileChange[] {
    return this.#watch.changed(sinceMs - FILE_CLOCK_MS, isComplete).flatMap((path) => {
      const paths = path.endsWith(sep) ? [...this.#files.keys()].filter((one) => one.startsWith(path)) : [path];
      return paths.flatMap((one) => this.#read(one) ?? []);
    });
  }

  #read(path: string): FileChange | null {
    if (NO_DATA.test(path)) return null;
    const found = statOf(path);
    if (found === undefined) return this.#remove(path);
    if (!found.isFile()) return null;
    const isForgotten = !this.#files.has(path) && found.birthtimeMs < this.#forgottenMs;
    const known = this.#files.get(path) ?? this.#meet(path);
    if (this.lost.has(known.table) || isListed(this.#options.ignored, known)) return null;
    const { read, writtenMs } = this.#contentOf(path, known.reader);
    if (read === null) return this.#remove(path);
    this.#remember(path, known, found);
    if (typeof read === "string") this.lost.set(known.table, read);
    return typeof read === "string" || isForgotten ? null : { changes: this.#rowsOf(path, known, read), writtenMs };
  }

  /** `read` is null if the file is missing or belongs to SQLite. */
  #contentOf(path: string, reader: FileReader) {
    const content = readIfThere(path, (descriptor) => {
      const { size, ctimeMs } = fstatSync(descriptor);
      return { read: isSqlite({ descriptor, size }) ? null : reader.read({ descriptor, size }), writtenMs: ctimeMs };
    });
    return content ?? { read: null, writtenMs: 0 };
  }

  #meet(path: string): Known {
    const name = this.#nameOf(path);
    const { pattern, isFixed } = this.#patterns.of(name);
    const isJson = name.endsWith(".json");
    const hasLines = LINES.test(name) || (isFixed && !isJson);
    // File names with short ids can collide, because the databases of two environments generate the same ids.
    const mayCollide = isFixed ? !hasLines : idsIn(name).length === 0 && !/\d{12}/.test(name);
    const sharing = !this.#options.isShared ? undefined : mayCollide ? "files" : "folder";
    const reader = hasLines
      ? new LineFile(this.#firstSizes.get(path))
      : new WholeFile({ isDatabase: isFixed, isJson, mayBeOverwritten: sharing === "files" });
    this.#firstSizes.delete(path);
    return { reader, table: `${FILE_TABLE}${pattern}`, isFixed, sharing };
  }

  #remember(path: string, known: Known, { birthtimeMs }: Stats): void {
    this.#files.delete(path);
    this.#files.set(path, known);
    if (this.#files.size <= FILES_MAX) return;
    for (const [oldest, { isFixed }] of this.#files) {
      if (isFixed) continue;
      this.#files.delete(oldest);
      this.#forgottenMs = Math.max(this.#forgottenMs, Math.min(statOf(oldest)?.birthtimeMs ?? 0, birthtimeMs) + 1);
      if (this.#files.size < 0.9 * FILES_MAX) return;
    }
  }

  /** A removed file with a fixed name is remembered, because it may be recreated with its old entries. */
  #remove(path: string): FileChange | null {
    const known = this.#files.get(path);
    this.#firstSizes.delete(path);
    if (known === undefined) return null;
    if (!known.isFixed) this.#files.delete(path);
    return { changes: this.#rowsOf(path, known, known.reader.remove()), writtenMs: Date.now() };
  }

  #rowsOf(path: string, known: Known, changes: readonly EntryChange[]): readonly RowChange[] {
    const place = { [PATH_COLUMN]: this.#nameOf(path) };
    return changes.map(({ list, before, after }) => ({
      table: this.#shapeOf(`${known.table}${list}`, known.sharing),
      kind: before === null ? "insert" : after === null ? "delete" : "update",
      before: before && { ...before, ...place },
      after: after && { ...after, ...place },
    }));
  }

  #shapeOf(name: string, sharing: TableShape["sharing"]): TableShape {
    const known = this.tables.get(name);
    if (known !== undefined && known.sharing === sharing) return known;
    const columns = { [ENTRY_COLUMN]: "other", [PATH_COLUMN]: "other" } as const;
    const shape = { name, columns, primaryKey: [ENTRY_COLUMN], references: {}, ...(sharing && { sharing }) };
    this.tables.set(name, shape);
    return shape;
  }

  #nameOf(path: string): string {
    return relative(this.#options.root, path).replaceAll(sep, "/");
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }
}
