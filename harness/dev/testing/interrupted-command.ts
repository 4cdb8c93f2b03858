/** Sends a signal to a command at a chosen moment, and observes how it ends. Needs Linux. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chmod, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { leftAfter, livingOf, TEST_RUN } from "./processes.ts";

export const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
/** The manual promises that a command stops within this time after a signal. */
export const STOP_MS_MAX = 10_000;
/** A command that still runs this long after the signal gets SIGKILL. */
const PATIENCE_MS = 30_000;

export interface Moment {
  /** Wait until the command has printed this text with `--verbose`. By default, do not wait for output. */
  readonly words?: string;
  readonly afterMs?: number;
  readonly signal?: "SIGINT" | "SIGTERM";
}

export interface Interrupted {
  /** False if the command exited before the signal was due. */
  readonly wasSignalled: boolean;
  /** The exit code, or the signal that killed it. */
  readonly ending: number | string;
  /** The time from the signal to the exit. */
  readonly ms: number;
  /** The output of stdout and stderr together. */
  readonly output: string;
  /** The processes and temporary folders that remain `STOP_MS_MAX` after the signal. */
  readonly left: readonly string[];
}

/** `args` are the arguments for Node.js, so they begin with the script. */
export async function interrupted(args: readonly string[], cwd: string, moment: Moment): Promise<Interrupted> {
  const { words = "", afterMs = 0, signal = "SIGINT" } = moment;
  const mark = randomUUID();
  const directory = await mkdtemp(join(tmpdir(), "idemproof-interrupted-"));
  // PostgreSQL's system user must be able to reach its data directory in this folder.
  await chmod(directory, 0o755);
  const env = { ...process.env, TMPDIR: directory, IDEMPROOF_VERBOSE: "1", [TEST_RUN]: mark };
  const child = spawn(process.execPath, args, { cwd, env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  }
  const closed = once(child, "close");
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
  while (isRunning() && !output.includes(words)) await sleep(10);
  await Promise.race([sleep(afterMs), closed]);
  const from = performance.now();
  const wasSignalled = isRunning() && child.kill(signal);
  const patience = setTimeout(() => child.kill("SIGKILL"), PATIENCE_MS);
  const [code, killedBy] = await closed;
  clearTimeout(patience);
  const ms = performance.now() - from;
  const left = await leftAfter(STOP_MS_MAX - ms, { mark, directory });
  for (const { pid } of await livingOf(mark, directory)) killIfAlive(pid);
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  return { wasSignalled, ending: code ?? killedBy, ms, output, left };
}

function killIfAlive(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}
