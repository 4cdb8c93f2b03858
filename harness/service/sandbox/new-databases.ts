/**
 * Finds the database files that a service has created outside the run's folders, such as `~/.shop/shop.db`. The next
 * run would protect them as the user's data, so the run moves them away. It deletes none, because the user's own server
 * may have written to them too.
 */
import { lstatSync, mkdirSync, renameSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { atEnd } from "../../core/at-end.ts";
import { orElse } from "../../core/or-else.ts";
import { placeInCache } from "../machine/cache.ts";
import { isDatabaseFile } from "./database-file.ts";
import { sayOnce } from "./say-once.ts";
import type { Notification } from "./seccomp.ts";

/** A service may create any number of temporary files. Later ones are not tracked. */
const FILES_MAX = 10_000;
/** A file created within this time of a system call is attributed to that call. A busy machine may delay the call. */
const BIRTH_MS = 1_000;
const WITHOUT_DATA = /\.(log|pid|lock|sock)$/;

export class NewDatabases {
  /** When the service last opened each path that did not exist. */
  readonly #opened = new Map<string, number>();
  /** Set if the service has removed or moved an older file. A new database may then hold the only copy of that data. */
  #mayHoldOldData = false;

  /** Notes an allowed call on a path outside the run's folders. `since` is the start of the run. */
  note(path: string, { call }: Notification, since: number): void {
    const bornMs = birthOf(path);
    if (bornMs === undefined) {
      if (call.does === "write" && this.#opened.size < FILES_MAX) this.#opened.set(path, Date.now());
    } else if (call.does === "unlink" || call.does === "move")
      this.#mayHoldOldData ||= bornMs < since && !WITHOUT_DATA.test(path);
  }

  /** Call it when all processes have ended. */
  list(): FoundDatabases {
    const paths = [...this.#opened].flatMap(([path, openedMs]) => {
      const isOwn = Math.abs((birthOf(path) ?? 0) - openedMs) < BIRTH_MS;
      return isOwn && isDatabaseFile(path) ? path : [];
    });
    return { paths, mayHoldOldData: this.#mayHoldOldData };
  }
}

export interface FoundDatabases {
  readonly paths: readonly string[];
  readonly mayHoldOldData: boolean;
}

/** Shared by all environments, because one may create a database, and another may move the older data into it. */
let mustKeepAll = false;

/** Names the new databases, and moves them at the exit. Until then, other environments of the run may use them. */
export function moveAtEnd({ paths, mayHoldOldData }: FoundDatabases): void {
  mustKeepAll ||= mayHoldOldData;
  for (const path of paths) {
    const [bornMs, place] = [birthOf(path), newPlaceOf(path)];
    const fate = mustKeepAll ? "It stays, because the service has also removed an older file" : `It moves to ${place}`;
    sayOnce(
      `the service created the database ${path} outside the run's folders. ${fate}. To test it, let the service take its path from a variable, and set that in start.env to a name such as "\${scratch}/test.db"`,
    );
    atEnd(() => {
      if (mustKeepAll || birthOf(path) !== bornMs) return;
      for (const suffix of ["", "-wal", "-shm", "-journal", ".wal"])
        if (isNew(path + suffix)) renameSync(path + suffix, place + suffix);
    });
  }
}

/** Picks a path on the same file system. A move across file systems copies, and would miss writes to the open file. */
function newPlaceOf(path: string): string {
  const beside = `${path}.idemproof-${Math.round(performance.timeOrigin)}-${process.pid}`;
  const { HOME = "", XDG_CACHE_HOME = "" } = process.env;
  const cached = placeInCache({ HOME, XDG_CACHE_HOME }, "new-databases", beside);
  return orElse(() => {
    mkdirSync(dirname(cached), { recursive: true, mode: 0o700 });
    return statSync(dirname(cached)).dev === statSync(path).dev ? cached : beside;
  }, beside);
}

function isNew(path: string): boolean {
  return (birthOf(path) ?? 0) >= performance.timeOrigin;
}

/** When a regular file was created. Zero if the file system does not say, or for anything but a regular file. */
function birthOf(path: string): number | undefined {
  const found = orElse(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
  return found && (found.isFile() ? found.birthtimeMs : 0);
}
