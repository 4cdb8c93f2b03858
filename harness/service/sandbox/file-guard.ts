/** Decides whether a stopped system call may change or create a file. */

import { constants, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathsOf } from "./call-arguments.ts";
import { hasDatabaseName, isDatabaseFile, mainFileOf } from "./database-file.ts";
import { LeftFiles } from "./left-files.ts";
import { factsOf, isWithin, withoutLinks, withParents } from "./paths.ts";
import type { FileBlock, Policy, UserFiles } from "./policy.ts";
import type { Notification } from "./seccomp.ts";
import { protectedAt, temporaryFolderOf } from "./user-files.ts";

const PID_FILE = /\.(pid|lock)$/;
/** A larger lock file lists packages, as `yarn.lock` does. */
const PID_BYTES_MAX = 128;
/** The permissions of the group and of other users. */
const SHARED_MODE = 0o077;

export class FileGuard {
  readonly left = new LeftFiles();
  readonly #allowed = new Set<string>();
  readonly #protectedFiles = new Set<string>();
  #since = Infinity;
  #files: UserFiles | undefined;

  add(policy: Policy): void {
    for (const path of policy.paths) this.#allowed.add(path);
    for (const path of policy.protectedFiles) this.#protectedFiles.add(path);
    this.#since = policy.since;
    this.#files ??= policy.userFiles;
  }

  /** Returns undefined if the call may continue. */
  blockOf(stopped: Notification): FileBlock | undefined {
    // Follow a final symbolic link only for writes. Removing or renaming a link does not change the file that it points
    // to.
    const resolved = (path: string): string =>
      stopped.call.does === "write" ? withoutLinks(path) : join(withoutLinks(dirname(path)), basename(path));
    for (const path of pathsOf(stopped).map(resolved)) {
      const block = this.#blockAt(path, stopped);
      if (block !== undefined) return block;
    }
    return undefined;
  }

  #blockAt(path: string, stopped: Notification): FileBlock | undefined {
    const [main, files] = [mainFileOf(path), this.#files];
    if (this.#protectedFiles.has(main)) return { kind: "file", path: main };
    if (files === undefined || isWithin(path, this.#allowed) || this.#allowed.has(main)) return undefined;
    const kept = protectedAt(path, files);
    if (kept === "nothing") return undefined;
    const found = factsOf(path);
    const ofMain = main === path ? found : factsOf(main);
    if (ofMain?.isFile() && this.#isUsers(main, ofMain) && isDatabaseFile(main)) return { kind: "file", path: main };
    // Allow a call that will fail anyway, so that `mkdir -p` and `rm -f` get the error that they expect.
    if (stopped.call.does === (found === undefined ? "unlink" : "create")) return undefined;
    if (kept === "everything") return { kind: "original", path };
    // A database of any name shows itself by its journal.
    const isDatabase = hasDatabaseName(path) || (main !== path && ofMain !== undefined);
    if (kept === "databases") {
      if (isDatabase) this.left.note(main);
      return undefined;
    }
    if (found !== undefined && this.#isUsers(path, found))
      return holdsData(path, found) ? { kind: "existing", path } : undefined;
    if (this.#isTemporary(path, stopped, files)) return undefined;
    if (found === undefined && isDatabase && createsFile(stopped) && !isWithin(path, files.inPlace))
      return { kind: "new-database", path: main };
    this.left.note(path);
    return undefined;
  }

  #isUsers(path: string, facts: Stats): boolean {
    return facts.birthtimeMs < this.#since && !this.left.has(path, facts);
  }

  /** Whether the path is a file of `mkstemp`, or lies in a folder of `mkdtemp`. No later run will use its name. */
  #isTemporary(path: string, stopped: Notification, files: UserFiles): boolean {
    const folder = temporaryFolderOf(path, files);
    if (folder === undefined) return false;
    const isNewAndPrivate = (one: string): boolean => {
      const facts = factsOf(one);
      return facts !== undefined && facts.birthtimeMs >= this.#since && (facts.mode & SHARED_MODE) === 0;
    };
    const below = withParents(mainFileOf(path)).filter((one) => one !== folder && isWithin(one, [folder]));
    return hasFlag(stopped, constants.O_EXCL) || below.some(isNewAndPrivate);
  }
}

function holdsData(path: string, facts: Stats): boolean {
  if (facts.isFile()) return !PID_FILE.test(path) || facts.size > PID_BYTES_MAX;
  return facts.isDirectory() || facts.isSymbolicLink();
}

function createsFile(stopped: Notification): boolean {
  return stopped.call.flags === undefined ? stopped.call.does !== "create" : hasFlag(stopped, constants.O_CREAT);
}

function hasFlag({ call, args }: Notification, flag: number): boolean {
  return call.flags !== undefined && ((args[call.flags] ?? 0n) & BigInt(flag)) !== 0n;
}
