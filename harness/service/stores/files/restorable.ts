/**
 * Saves and restores the files in a folder that the run owns. SQLite files are only listed, because they are restored
 * separately.
 */
import { readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import type { RestorableStore, StoreState } from "../../../model/run/store-state.ts";
import { editedRows, type JoinedTables, NO_TABLES, tablesOf } from "../restoring.ts";
import type { DataFiles } from "./data-files.ts";
import { FileOwners } from "./file-owners.ts";
import { isSqlite, readIfThere } from "./file-reader.ts";
import { CODE, statOf } from "./folder-watch.ts";
import { isDirect, makeOwnFolder, removeOwnFile, removeOwnFolder, writeOwnFile } from "./own-writes.ts";
import { editedBytes, partsOf, type SavedFile } from "./saved-file.ts";
import { SegmentFolders } from "./segment-folders.ts";

/**
 * The total size of the files loaded into memory at the start, smallest first. It is also the limit for each later
 * file.
 */
const BYTES_MAX = 128 * 2 ** 20;
/** Recognises a SQLite file by name, because it has no header until its first write. */
const SQLITE_NAME = /\.(db|sqlite)3?$/i;

interface Saved extends JoinedTables {
  /** The folder that holds all these paths. */
  readonly root: string;
  readonly files: ReadonlyMap<string, SavedFile>;
  readonly folders: ReadonlySet<string>;
}

export class RestorableFolder implements RestorableStore {
  /** The names of the files that have changed, and are too large to restore. */
  readonly lost = new Set<string>();
  readonly segments = new SegmentFolders();
  readonly #owners = new FileOwners();
  readonly #watch: DataFiles;
  /** The project's files as they were at the start. They have no rows while they are unchanged. */
  readonly #project = new Map<string, SavedFile>();
  /** The files that were created, changed, or deleted during the run. */
  readonly #files = new Map<string, SavedFile>();
  readonly #tooLarge = new Set<string>();
  readonly #databases = new Set<string>();
  readonly #firstFolders: readonly string[];
  #last = { ...NO_TABLES, files: new Map<string, SavedFile>() };
  #shown = NO_TABLES.tables;
  /** The files of the last read, by name. Null after a restore. */
  #seen: ReadonlyMap<string, SavedFile> | null = null;
  #hasChanged = true;

  constructor(watch: DataFiles) {
    this.#watch = watch;
    this.#firstFolders = [...watch.folders];
    const sized = watch.first.map((path) => ({ path, size: statOf(path)?.size ?? 0 }));
    let room = BYTES_MAX;
    for (const { path } of sized.sort((one, other) => one.size - other.size)) {
      const file = this.#load(path, room);
      if (file === null) continue;
      room -= file.bytes.length;
      if (CODE.test(path) || !watch.isWrittenInRun(path)) this.#project.set(path, { ...file, parts: [] });
      else this.#files.set(path, { ...file, parts: partsOf(watch.nameOf(path), file.bytes) });
    }
  }

  /** The paths of the SQLite files, most recently written first. */
  async databases(): Promise<readonly string[]> {
    await this.#follow();
    const writtenMs = (path: string): number => statOf(path)?.mtimeMs ?? 0;
    const own = [...this.#databases].filter((path) => isDirect(path) && statOf(path)?.nlink === 1);
    return own.sort((one, other) => writtenMs(other) - writtenMs(one));
  }

  async read(): Promise<StoreState> {
    await this.#follow();
    if (this.#hasChanged || this.#seen === null) {
      const parts = [...this.#files.keys()].sort().flatMap((path) => this.#files.get(path)?.parts ?? []);
      this.#last = { ...tablesOf(parts, this.#last.tables), files: new Map(this.#files) };
      const named = new Map([...this.#files].map(([path, file]) => [this.#watch.nameOf(path), file]));
      this.segments.learn(this.#seen ?? named, named);
      this.#seen = named;
      this.#shown = this.segments.shown(this.#last.tables, named);
      this.#hasChanged = false;
    }
    const hidden: Saved = { ...this.#last, root: this.#watch.root, folders: new Set(this.#watch.folders) };
    return { tables: this.#shown, counters: new Map(), hidden };
  }

  async write({ tables, hidden }: StoreState): Promise<void> {
    const { files, folders, exact } = this.#inOwnFolder(hidden as Saved);
    const edited = editedRows(exact, tables);
    await this.#follow();
    this.#seen = null;
    const written: string[] = [];
    for (const path of new Set([...this.#files.keys(), ...files.keys()])) {
      if (this.#databases.has(path)) continue;
      const wanted = files.get(path) ?? this.#project.get(path);
      const bytes = wanted && editedBytes(wanted, edited);
      if (!wanted || !bytes) removeOwnFile(path);
      else if (!this.#files.get(path)?.bytes?.equals(bytes)) {
        writeOwnFile(path, bytes, wanted.mode);
        written.push(path);
      }
    }
    const present = new Set(this.#watch.folders);
    for (const folder of [...present]
      .filter((one) => !folders.has(one))
      .sort()
      .reverse())
      removeOwnFolder(folder);
    for (const folder of folders) if (!present.has(folder)) makeOwnFolder(folder);
    this.#owners.giveBack([...written, ...[...folders].filter((one) => !present.has(one))]);
    await this.#follow();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#watch[Symbol.dispose]();
  }

  /** Moves the state of another environment to this folder. The service keeps the folders that it made at its start. */
  #inOwnFolder(saved: Saved): Saved {
    const { root } = this.#watch;
    if (saved.root === root) return saved;
    const moved = (path: string): string => join(root, relative(saved.root, path));
    const files = new Map([...saved.files].map(([path, file]) => [moved(path), file]));
    return { ...saved, root, files, folders: new Set([...this.#firstFolders, ...[...saved.folders].map(moved)]) };
  }

  async #follow(): Promise<void> {
    const before = new Set(this.#watch.folders);
    for (const folder of before) this.#owners.note(folder);
    for (const path of await this.#watch.changedUntilNow()) {
      const folder = path.endsWith(sep) ? path : before.has(path) ? `${path}${sep}` : null;
      const known = folder === null ? [] : [...this.#files.keys(), ...this.#project.keys()];
      for (const one of [path, ...known.filter((name) => name.startsWith(folder ?? ""))]) this.#update(one);
    }
  }

  #update(path: string): void {
    const file = isDirect(path) ? this.#load(path, BYTES_MAX) : null;
    const [name, first] = [this.#watch.nameOf(path), this.#project.get(path)];
    if (this.#tooLarge.has(path)) this.lost.add(name);
    const isLeftOut = this.#tooLarge.has(path) || this.#databases.has(path);
    if (isLeftOut || (file === null ? first === undefined : first?.bytes?.equals(file.bytes))) {
      if (this.#files.delete(path)) this.#hasChanged = true;
      return;
    }
    const { bytes = null, mode = 0 } = file ?? {};
    this.#files.set(path, { bytes, mode, parts: partsOf(name, bytes) });
    this.#hasChanged = true;
  }

  /** Returns null if the file is missing, too large, not a regular file, or belongs to SQLite. */
  #load(path: string, room: number): { readonly bytes: Buffer; readonly mode: number } | null {
    const found = statOf(path);
    if (!found?.isFile() || path.endsWith("-wal") || (found.size === 0 && SQLITE_NAME.test(path))) return null;
    this.#owners.note(path);
    const loaded = readIfThere(path, (descriptor) => {
      const isDatabase = isSqlite({ descriptor, size: found.size });
      if (!isDatabase && found.size <= room) return { bytes: readFileSync(descriptor), mode: found.mode };
      (isDatabase ? this.#databases : this.#tooLarge).add(path);
      return null;
    });
    return loaded ?? null;
  }
}
