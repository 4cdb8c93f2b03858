/**
 * The directory for a run's history and reports. A run locks it, because two runs in one directory would overwrite each
 * other's evidence.
 *
 * Each process that wants the directory appends a line to the claim file. The first line whose process is alive holds
 * the lock. Lines of killed processes are not removed, because two processes that removed one concurrently could both
 * get the lock.
 */

import { randomUUID } from "node:crypto";
import { type FileHandle, mkdir, open, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { extname, join, relative, resolve } from "node:path";
import { Failure, messageOf } from "../core/fail.ts";
import { RUN_MARKS } from "../core/run-marks.ts";
import { checkAreOurs, isOurs } from "./own-reports.ts";
import { removedAtEnd } from "./removed-at-end.ts";

const CLAIM_FILE = RUN_MARKS.claim;
/** The most tries to lock the directory. A retry is needed only if the owner releases it at the same moment. */
const TRIES_MAX = 20;

export class ReportDirectory implements AsyncDisposable {
  readonly path: string;
  readonly #claim: Disposable;

  private constructor(path: string) {
    this.path = path;
    this.#claim = removedAtEnd(join(path, CLAIM_FILE));
  }

  /** Throws a `usage` failure if another running process has the directory, or if it is not writable. */
  static async claim(path: string): Promise<ReportDirectory> {
    try {
      // Use an absolute path. With a relative one, `mkdir` never returns if the working directory was deleted.
      await mkdir(resolve(path), { recursive: true });
      checkAreOurs(path, [CLAIM_FILE]);
      for (let count = 0; count < TRIES_MAX; count += 1) {
        const owner = await ownerAfter(join(path, CLAIM_FILE), await ownLine());
        if (owner === "file-gone") continue;
        if (owner === "own") return new ReportDirectory(path);
        throw claimedBy(owner, path);
      }
      throw new Error(`what is written to its file "${CLAIM_FILE}" is lost`);
    } catch (error) {
      throw error instanceof Failure ? error : unusable(path, error);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#claim[Symbol.dispose]();
  }
}

/**
 * The marker file that identifies a run's "logs" folder, because the user's project may have its own folder with that
 * name.
 */
const LOGS_MARK = RUN_MARKS.logs;

/** Makes the folder for the logs of a run. The next run in the same directory may remove it. */
export async function makeLogs(logs: string): Promise<void> {
  await mkdir(logs, { recursive: true });
  await writeFile(join(logs, LOGS_MARK), "");
}

/**
 * The files that a run writes. It removes them at its start, so that a run without a verdict does not leave a stale one
 * behind.
 */
export const RUN_FILES = [
  "history.ndjson",
  "report.json",
  "summary.json",
  "junit.xml",
  "report.md",
  "report.html",
  "logs",
];

/** Removes what an earlier run wrote. Throws before it removes anything, if the user has a file of such a name. */
export async function emptyOf(directory: string, names: readonly string[]): Promise<void> {
  try {
    await mkdir(directory, { recursive: true });
    if (names.includes("logs") && !(await areLogsOurs(directory))) {
      throw new Error('it contains a folder "logs" that no run wrote, and a run would remove it');
    }
    checkAreOurs(directory, names.includes(RUN_MARKS.history) ? [...names, RUN_MARKS.progress] : names);
    // The reverse order removes a file without a mark before the files that show it as ours. Only the names without an
    // extension are folders.
    for (const name of names.toReversed())
      await rm(join(directory, name), { recursive: extname(name) === "", force: true });
  } catch (error) {
    throw unusable(directory, error);
  }
}

/** Whether the `logs` folder is safe to remove: it has our marker file, or lies beside our history and its report. */
async function areLogsOurs(directory: string): Promise<boolean> {
  const found = await readdir(join(directory, "logs")).catch((): string[] => []);
  const isBesideRun = [RUN_MARKS.history, "report.json"].every((name) => isOurs(directory, name));
  return found.length === 0 || found.includes(LOGS_MARK) || isBesideRun;
}

/** A line of the claim file: `pid startTime since id`. */
interface Claim {
  readonly pid: number;
  /**
   * Distinguishes the process from a later one with the same pid. It is `-` if the system does not report start times.
   */
  readonly startTime: string;
  readonly since: string;
}

async function ownLine(): Promise<string> {
  return `${process.pid} ${await startTimeOf(process.pid)} ${new Date().toISOString()} ${randomUUID()}`;
}

/** Appends the line unless another process holds the directory, and returns the resulting owner. */
async function ownerAfter(file: string, line: string): Promise<"own" | "file-gone" | Claim> {
  await using handle = await open(file, "a+");
  const before = await ownerIn(handle, line);
  if (before !== null && before !== "own") return before;
  await handle.appendFile(`${line}\n`);
  const found = await ownerIn(handle, line);
  // `file-gone` means that the previous owner removed the file after this process opened it.
  return found === null || !(await isAt(file, handle)) ? "file-gone" : found;
}

async function ownerIn(handle: FileHandle, own: string): Promise<"own" | Claim | null> {
  for (const line of (await wholeOf(handle)).split("\n")) {
    if (line === own) return "own";
    const claim = claimIn(line);
    if (claim !== null && (await isAlive(claim))) return claim;
  }
  return null;
}

/** Reads the whole file, regardless of the handle's position. */
async function wholeOf(handle: FileHandle): Promise<string> {
  const { size } = await handle.stat();
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(size), 0, size, 0);
  return buffer.toString("utf8", 0, bytesRead);
}

async function isAt(file: string, handle: FileHandle): Promise<boolean> {
  const [opened, there] = await Promise.all([handle.stat(), stat(file).catch(() => null)]);
  return there !== null && opened.ino === there.ino && opened.dev === there.dev;
}

/** Returns null if the line was truncated, for example by a full disk. */
function claimIn(line: string): Claim | null {
  const [, pid, startTime, since] = /^([1-9]\d*) (\S+) (\S+) \S+$/.exec(line) ?? [];
  if (pid === undefined || startTime === undefined || since === undefined) return null;
  return { pid: Number(pid), startTime, since };
}

async function isAlive({ pid, startTime }: Claim): Promise<boolean> {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process is alive but belongs to another user.
    if ((error as NodeJS.ErrnoException).code !== "EPERM") return false;
  }
  const now = await startTimeOf(pid);
  return startTime === "-" || now === "-" || startTime === now;
}

/** Reads a process's start time on Linux. In containers, a killed run and the next run often have the same pid. */
async function startTimeOf(pid: number): Promise<string> {
  const text = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => "");
  // The program's name may contain anything and ends at the last parenthesis. The start time is the 22nd field.
  return text.slice(text.lastIndexOf(")") + 2).split(" ")[19] ?? "-";
}

function claimedBy({ pid, since }: Claim, path: string): Failure {
  const place = relative(process.cwd(), path) || ".";
  return new Failure(
    "usage",
    `${place} is being written by process ${pid} (since ${since}); wait for it or give another --report-dir`,
  );
}

function unusable(path: string, error: unknown): Failure {
  return new Failure("usage", `the report directory ${path} cannot be used (${messageOf(error)})`, { cause: error });
}
