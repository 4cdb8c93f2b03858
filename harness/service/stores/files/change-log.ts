/**
 * A change log for the files that the service writes. Each changed entry, such as a line, is its own commit, because
 * files have no transactions. After an error, it marks all files as untracked instead of throwing, so that the
 * databases are still checked.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import { FILE_TABLE } from "../../../model/run/writes.ts";
import { bytesIn, CHANGED_BYTES_MAX, CHANGES_MAX } from "../changes/change-limits.ts";
import type { ChangeLog, Commit, RowChange, TableShape } from "../changes/change-log.ts";
import { FILE_CLOCK_MS, type FileChange, type FolderOptions, WatchedFolder } from "./watched-folder.ts";

const LOOK_EVERY_MS = 10;
/** The fraction of `CHANGES_MAX` and `CHANGED_BYTES_MAX` that file changes may use. The rest is for the databases. */
const SHARE = 0.25;
const NAMES_MAX = 3;
const ALL = `${FILE_TABLE}*`;

export class FileLog implements ChangeLog {
  readonly #folders: readonly WatchedFolder[];
  readonly #isEndless: boolean;
  readonly #timer: NodeJS.Timeout;
  /**
   * The fraction of the change limits that each table has used. In a load test (`isEndless`), only unread changes
   * count.
   */
  readonly #used = new Map<string, number>();
  readonly #lost = new Map<string, string>();
  #commits: Commit[] = [];
  #position = 0n;
  /** Every write before this time has been read. */
  #readMs = Date.now();
  #isOver = false;

  constructor(folders: readonly FolderOptions[], isEndless: boolean) {
    this.#folders = folders.map((options) => new WatchedFolder(options));
    this.#isEndless = isEndless;
    this.#timer = setInterval(() => void this.#look(false), LOOK_EVERY_MS).unref();
    this.#guarded(() => {
      for (const folder of this.#folders) folder.begin(Date.now() - process.uptime() * 1000);
    });
  }

  /** Was a file written between this time and the start of the log? */
  wasWrittenSince(atMs: number): boolean {
    return this.#folders.some(({ writtenMs }) => writtenMs >= atMs);
  }

  get lost(): readonly string[] {
    return [...this.#allLost().keys()];
  }

  get omitted(): readonly string[] {
    const leftOut = this.#folders.flatMap((folder) => folder.leftOut ?? []);
    return [
      ...leftOut.map((folder) => `the service has so many files that ${folder} and deeper folders are not watched`),
      ...[...grouped([...this.#allLost()], ([, why]) => why)].map(([why, same]) => {
        const names = same.map(([name]) => (name === ALL ? "files" : name));
        const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
        return `writes to ${names.slice(0, NAMES_MAX).join(", ")}${more} are not judged, because ${why}`;
      }),
    ];
  }

  tables(): readonly TableShape[] {
    return this.#folders.flatMap(({ tables }) => [...tables.values()]);
  }

  async position(): Promise<bigint> {
    await this.#look(true);
    return this.#position;
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    await this.#look(true);
    if (this.#isEndless) this.#used.clear();
    yield this.#commits.splice(0);
  }

  /** Reads the changes after two turns of the event loop, so that queued file events have been delivered. */
  async #look(isComplete: boolean): Promise<void> {
    const beganMs = Date.now();
    await nextTurn();
    await nextTurn();
    if (this.#isOver) return;
    this.#guarded(() => {
      for (const folder of this.#folders)
        for (const change of folder.changes(this.#readMs, isComplete)) this.#commit(change, folder);
    });
    this.#readMs = Math.max(this.#readMs, beganMs);
  }

  #commit({ changes, writtenMs }: FileChange, folder: WatchedFolder): void {
    const atMs = Math.max(this.#readMs, Math.min(Date.now(), Math.ceil(writtenMs) + FILE_CLOCK_MS));
    for (const change of changes) {
      this.#position += 1n;
      // Mark the commit as merged, because one change of a number can include the increments of several operations.
      this.#commits.push({ position: this.#position, fromMs: this.#readMs, atMs, isMerged: true, changes: [change] });
      this.#count(change, folder);
    }
  }

  /** Counts a change against the limits. The busiest table, usually a log, is dropped first. */
  #count({ table, before, after }: RowChange, folder: WatchedFolder): void {
    const share = Math.max(1 / CHANGES_MAX, bytesIn(after ?? before) / CHANGED_BYTES_MAX);
    const used = (this.#used.get(table.name) ?? 0) + share;
    const all = (this.#used.get(ALL) ?? 0) + share;
    this.#used.set(table.name, used).set(ALL, all);
    if (all > SHARE) throw new Error("they change too often");
    if (used > SHARE / 2) folder.lost.set(table.name, "it changes too often");
  }

  #allLost(): ReadonlyMap<string, string> {
    return this.#lost.size > 0 ? this.#lost : new Map(this.#folders.flatMap(({ lost }) => [...lost]));
  }

  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#lost.set(ALL, `watching them failed: ${messageOf(error)}`);
      this.#end();
    }
  }

  #end(): void {
    this.#isOver = true;
    clearInterval(this.#timer);
    for (const folder of this.#folders) folder[Symbol.dispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end();
  }
}
