/**
 * Says which files below one folder may have changed. The system reports the changes, so the cost after the start does not
 * depend on the size of the project. It follows no links.
 */

import { type Dirent, existsSync, type FSWatcher, lstatSync, readdirSync, watch } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { RUN_MARKS } from "../../../core/run-marks.ts";
import { isRunFolder } from "../../own-files.ts";

/** Folders of tools and dependencies, which are not watched. */
const FOREIGN =
  /^(node_modules|bower_components|vendor|site-packages|__pycache__|\.(git|hg|svn|idea|vscode|gradle|next|nuxt|turbo|yarn|pnpm-store|tox))$/;
/** These files mark a virtualenv or a tool's cache. */
const FOREIGN_SIGNS = ["pyvenv.cfg", "CACHEDIR.TAG"];
/** Source files, which make up most of a project. The first walk skips them to save time. */
export const CODE = /\.([cm]?[jt]sx?|map|py|rb|go|rs|java|class|kt|cs|php|vue|s?css)$/;
/** Limits for the initial scan, which is breadth-first. */
const FIRST_FOLDERS_MAX = 1_000;
const FIRST_FILES_MAX = 10_000;
/** Above this many watched folders, the oldest folders that are named by an id are no longer watched. */
const FOLDERS_KEPT = 3_000;
const FOLDERS_MAX = 20_000;
const ID_FOLDER = /^(?=.*\d).{8,}$|^\d{3,}$/;
/**
 * After this many file events, the folders are rescanned. Linux drops events beyond 16,384 in the queue that a thread's
 * watchers share, and Node.js does not report that.
 */
const EVENTS_MAX = 8_000;

let events = 0;

export class FolderWatch implements Disposable {
  /** The first folder that is not watched because the initial scan reached a limit, or null. */
  leftOut: string | null = null;
  readonly #root: string;
  readonly #skipped: readonly string[];
  readonly #watchers = new Map<string, { readonly watcher: FSWatcher; readonly inode: number }>();
  #touched = new Set<string>();
  #eventsAtLook = events;
  #error: unknown = null;

  /** `skipped` lists the files and folders to ignore. */
  constructor(root: string, skipped: readonly string[]) {
    this.#root = root;
    this.#skipped = skipped;
  }

  /** Starts watching, and returns the existing files except source code. */
  begin(): readonly string[] {
    return this.#walk(this.#root, true);
  }

  /** Like `begin`, but includes source files and has no limits. */
  beginWithAll(): readonly string[] {
    return this.#walk(this.#root, false);
  }

  /** The watched folders, as of the last call of `changed`. */
  get folders(): readonly string[] {
    return [...this.#watchers.keys()];
  }

  /**
   * The paths written or removed since the last call. With `isComplete`, folders are rescanned on systems that report
   * events late.
   */
  changed(sinceMs: number, isComplete: boolean): readonly string[] {
    if (this.#error !== null) throw this.#error;
    const mayHaveMissed = events - this.#eventsAtLook > EVENTS_MAX || (isComplete && process.platform !== "linux");
    const touched = this.#touched;
    [this.#touched, this.#eventsAtLook] = [new Set(), events];
    for (const folder of mayHaveMissed ? this.#watchers.keys() : []) {
      for (const { name } of entriesOf(folder))
        if ((statOf(join(folder, name))?.ctimeMs ?? 0) >= sinceMs) touched.add(join(folder, name));
    }
    // Stop watching a folder that another Idemproof run now uses for its reports.
    const marked = [...touched].filter((path) => [RUN_MARKS.claim, RUN_MARKS.history].includes(basename(path)));
    const ofRuns = marked.map(dirname).filter((folder) => folder !== this.#root && isRunFolder(folder));
    for (const folder of ofRuns) this.#close(folder);
    return [...touched].flatMap((path) => {
      if (this.#skipped.includes(path) || ofRuns.some((folder) => path.startsWith(`${folder}${sep}`))) return [];
      const found = statOf(path);
      const known = this.#watchers.get(path);
      // Close the watcher of a replaced folder. Also check the creation time, because a recreated folder may reuse its
      // inode.
      if (known !== undefined && (known.inode !== found?.ino || found.birthtimeMs >= sinceMs)) this.#close(path);
      if (found?.isDirectory()) return this.#watchers.has(path) ? [] : this.#walk(path, false);
      return found === undefined && known !== undefined ? `${path}${sep}` : path;
    });
  }

  #walk(top: string, isFirst: boolean): string[] {
    const [folders, files] = [[top], [] as string[]];
    for (const folder of folders) {
      if (folder !== this.#root && isForeign(folder)) continue;
      if (isFirst && (this.#watchers.size >= FIRST_FOLDERS_MAX || files.length >= FIRST_FILES_MAX)) {
        this.leftOut = folder;
        break;
      }
      // Start the watcher before listing the folder, so that no new file is missed.
      this.#open(folder);
      for (const entry of entriesOf(folder)) {
        const path = `${folder}${sep}${entry.name}`;
        if (this.#skipped.includes(path)) continue;
        if (entry.isDirectory()) folders.push(path);
        else if (entry.isFile() && !(isFirst && CODE.test(entry.name))) files.push(path);
      }
    }
    return files;
  }

  #open(folder: string): void {
    if (this.#watchers.size >= FOLDERS_KEPT) this.#makeRoom();
    unlessOutOfReach(() => {
      const watcher = watch(folder, { persistent: false }, (_, name) => {
        events += 1;
        if (name !== null) this.#touched.add(join(folder, name));
      });
      watcher.on("error", (error) => {
        this.#error = error;
      });
      this.#watchers.get(folder)?.watcher.close();
      this.#watchers.set(folder, { watcher, inode: statOf(folder)?.ino ?? 0 });
    });
  }

  #makeRoom(): void {
    for (const [folder, { watcher }] of this.#watchers) {
      if (folder === this.#root || !ID_FOLDER.test(basename(folder))) continue;
      watcher.close();
      this.#watchers.delete(folder);
      if (this.#watchers.size < FOLDERS_KEPT) return;
    }
    if (this.#watchers.size >= FOLDERS_MAX) throw new Error(`the service has more than ${FOLDERS_MAX} folders`);
  }

  #close(top: string): void {
    for (const [folder, { watcher }] of this.#watchers) {
      if (folder !== top && !folder.startsWith(`${top}${sep}`)) continue;
      watcher.close();
      this.#watchers.delete(folder);
    }
  }

  [Symbol.dispose](): void {
    this.#close(this.#root);
  }
}

/** Ignores some file errors: the service may remove a file at any time, and cannot use an unreadable one. */
export function unlessOutOfReach<Value>(use: () => Value): Value | undefined {
  try {
    return use();
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ENOTDIR", "EACCES", "EPERM", "ELOOP"].includes(code)) return undefined;
    throw error;
  }
}

export function statOf(path: string) {
  return unlessOutOfReach(() => lstatSync(path, { throwIfNoEntry: false }));
}

function entriesOf(folder: string): readonly Dirent[] {
  return unlessOutOfReach(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

function isForeign(folder: string): boolean {
  return (
    FOREIGN.test(basename(folder)) ||
    isRunFolder(folder) ||
    FOREIGN_SIGNS.some((name) => existsSync(join(folder, name)))
  );
}
