/** Says which files below a folder the service has changed, apart from its logs and the files of its processes. */
import { realpathSync } from "node:fs";
import { relative, sep } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { FolderWatch, statOf } from "./folder-watch.ts";
import { FILE_CLOCK_MS } from "./watched-folder.ts";

const OF_PROCESS = /(-shm|-journal|\.(pid|pyc))$|(^|\/)(history\.ndjson|nohup\.out)$/;
const MAY_BE_LOG = /\.(log|out|err)([.-][\d-]+)?$|(^|\/)logs?\//;
const LOG = /(^|\/)(logs?\/|(access|app|application|combined|debug|errors?|http|requests?|server)\b[^/]*$)/;

/** Whether a file is in a cache folder. Caches are restored, but their contents are not effects. */
export function isCache(name: string): boolean {
  return /(^|\/)\.?caches?\//.test(name);
}

export function mayBeData(name: string): boolean {
  return !OF_PROCESS.test(name) && !(MAY_BE_LOG.test(name) && LOG.test(name));
}

export class DataFiles implements Disposable {
  /** The data files that existed when watching began. */
  readonly first: readonly string[];
  readonly root: string;
  readonly #base: string;
  readonly #copiedMs: number;
  readonly #watch: FolderWatch;
  /**
   * The files that count as logs because the service wrote to them before any request. Others, such as `mail.log`, may
   * hold effects.
   */
  readonly #logs: ReadonlySet<string>;
  #lookedMs = Date.now();

  /** File names are relative to `base`. `copiedMs` is the time at which the sandbox finished copying the project. */
  constructor(root: string, skipped: readonly string[], base = root, copiedMs = 0) {
    this.#copiedMs = copiedMs;
    this.#base = realpathSync.native(base);
    this.root = realpathSync.native(root);
    this.#watch = new FolderWatch(this.root, skipped);
    const all = this.#watch.beginWithAll();
    this.#logs = new Set(all.filter((path) => MAY_BE_LOG.test(this.nameOf(path)) && this.isWrittenInRun(path)));
    this.first = all.filter((path) => this.#isData(path));
  }

  get folders(): readonly string[] {
    return this.#watch.folders;
  }

  /** The paths that changed since the last call. The path of a removed folder ends with a separator. */
  async changedUntilNow(): Promise<readonly string[]> {
    // Wait for a full event loop turn, so that queued file events are delivered.
    await nextTurn();
    await nextTurn();
    const sinceMs = this.#lookedMs - FILE_CLOCK_MS;
    this.#lookedMs = Date.now();
    return this.#watch.changed(sinceMs, true).filter((path) => this.#isData(path));
  }

  /**
   * Whether the service wrote the file. A recent file that was copied with the project comes from `start.install` or
   * from a run's output.
   */
  isWrittenInRun(path: string): boolean {
    const { size = 0, mtimeMs = 0, ctimeMs = 0 } = statOf(path) ?? {};
    return size > 0 && mtimeMs >= performance.timeOrigin && ctimeMs > this.#copiedMs;
  }

  nameOf(path: string): string {
    return relative(this.#base, path).replaceAll(sep, "/");
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }

  #isData(path: string): boolean {
    return mayBeData(this.nameOf(path)) && !this.#logs.has(path);
  }
}
