/** Copies a folder of this machine into a volume of the stack. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, type Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { Failure, messageOf } from "../../core/fail.ts";
import { entriesOf, mayAccess } from "../machine/files.ts";
import { PACK_LIMIT } from "../machine/program.ts";
import { ownEnvironment } from "../process/reaper.ts";
import { holdsData } from "./mounts.ts";
import type { StackContainer } from "./stack-container.ts";

export interface FolderCopy {
  readonly source: string;
  /** Where the container mounts the volume. */
  readonly target: string;
  readonly omitted: readonly string[];
}

export async function copyFolder(container: StackContainer, copy: FolderCopy): Promise<void> {
  const { source, target, omitted } = copy;
  try {
    await extract(container, source, [...pathsIn(source, ".", new Set(omitted))], target);
  } catch (error) {
    const problem = `cannot copy ${source} into the stack (${messageOf(error)}): mount it read-only to avoid the copy`;
    throw new Failure("not-ready", `start.compose: ${problem}`, { cause: error });
  }
}

/**
 * A new volume belongs to root. This gives it the owner of the folder that it replaces, and lets every user write, as
 * Docker Desktop does for a mounted folder.
 */
export async function openVolume(container: StackContainer, source: string, target: string): Promise<void> {
  const facts = await stat(source).catch(() => null);
  if (facts === null) return;
  const archive = Readable.from([folderEntry(basename(target), facts), Buffer.alloc(1024)]);
  // Ignore a failure: Docker rejects this for a container with a read-only root. The volume then keeps its owner.
  await container.extract(archive, dirname(target)).catch(() => undefined);
}

/**
 * Builds the tar header of a folder (POSIX, "ustar Interchange Format"), because not every `tar` program can set an
 * owner.
 */
function folderEntry(name: string, { uid, gid }: Stats): Buffer {
  const octal = (value: number): string => `${value.toString(8).padStart(7, "0").slice(-7)}\0`;
  const header = Buffer.alloc(512);
  header.write(`${name}/`, 0, 100);
  header.write(`${octal(0o777)}${octal(uid)}${octal(gid)}${"00000000000\0".repeat(2)}${" ".repeat(8)}5`, 100);
  header.write("ustar\x0000", 257);
  header.write(octal(header.reduce((sum, byte) => sum + byte, 0)), 148);
  return header;
}

/** Yields the paths to copy, without following symbolic links. Skips sockets, `.git`, and database folders. */
function* pathsIn(root: string, folder: string, omitted: ReadonlySet<string>): Generator<string> {
  for (const entry of entriesOf(join(root, folder))) {
    const path = `${folder}/${entry.name}`;
    const whole = join(root, path);
    if (entry.isSymbolicLink()) yield path;
    else if (entry.name === ".git" || omitted.has(whole) || !mayAccess(whole, constants.R_OK)) continue;
    else if (entry.isFile()) yield path;
    else if (entry.isDirectory() && !holdsData(whole)) {
      yield path;
      yield* pathsIn(root, path, omitted);
    }
  }
}

async function extract(
  container: StackContainer,
  cwd: string,
  paths: readonly string[],
  target: string,
): Promise<void> {
  // Stop `tar` on macOS from adding an attribute file for each file.
  const env = { ...ownEnvironment(), COPYFILE_DISABLE: "1" };
  const tar = spawn("tar", ["-cf", "-", "--no-xattrs", "--no-recursion", "--null", "-T", "-"], {
    cwd,
    env,
    ...PACK_LIMIT,
  });
  tar.stdin.on("error", () => undefined).end(paths.map((path) => `${path}\0`).join(""));
  const all = Promise.all([text(tar.stderr), once(tar, "close"), container.extract(tar.stdout, target)]);
  const [errors, [, signal]] = await all.finally(() => tar.kill());
  if (signal !== null) throw new Error(`tar ended with ${signal} before it had copied ${cwd}`);
  // Ignore warnings about changed or deleted files, because another copy of the stack may be running.
  const problem = errors
    .split("\n")
    .find((line) => line !== "" && !/changed|shrank|removed|No such file|previous errors/i.test(line));
  if (problem !== undefined) throw new Error(problem);
}
