/**
 * A command that cleans up after a run, such as dropping its database, when all processes of the run have ended. It is
 * a command and not a function, so that the reaper can run it when Idemproof was killed.
 */
import { execFile } from "node:child_process";
import { appendFile } from "node:fs/promises";

export interface CleanupCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The file that records what remains if the command fails. A killed run cannot print that. */
  readonly log: string;
  /** The message to show if the command fails. It says what was left behind and how to remove it. */
  readonly otherwise: string;
  /** Overrides the default timeout for a slow cleanup. */
  readonly limitMs?: number;
}

/**
 * A cleanup takes about a second. The timeout is generous, because anything that it leaves on a busy machine is never
 * removed.
 */
const CLEANUP_MS = 15_000;

/** Resolves to a description of what remains, or to null. Never rejects. */
export async function cleanUp({
  file,
  args,
  env,
  log,
  otherwise,
  limitMs = CLEANUP_MS,
}: CleanupCommand): Promise<string | null> {
  const reason = await failureOf(file, args, env, limitMs);
  if (reason === null) return null;
  const left = `${otherwise} (${reason})`;
  await appendFile(log, `${left}\n`).catch(() => undefined);
  return left;
}

function failureOf(
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  limitMs: number,
): Promise<string | null> {
  return new Promise((resolve) => {
    execFile(file, args, { env, timeout: limitMs, killSignal: "SIGKILL" }, (error, _, stderr) => {
      if (error === null) resolve(null);
      else if (error.killed) resolve(`it was not done within ${limitMs} ms`);
      else resolve(stderr.trim().split("\n").at(-1) || error.message);
    });
  });
}
