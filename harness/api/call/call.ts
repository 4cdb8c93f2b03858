/**
 * Each call of the API gets a process of its own. So calls share no secrets, clock, or event loop, and the caller's fake
 * timers, network mocks, and blocking code cannot change what a run measures.
 */
import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { messageOf } from "../../core/fail.ts";
import { IdemproofError } from "../idemproof-error.ts";
import type { CheckOptions, Progress } from "../public-types.ts";
import type { Ending, FromCall, Job, JobReport, ToCall } from "./messages.ts";

/** Enough to keep the error with which Node.js exited. */
const STDERR_CHARACTERS_MAX = 2_000;
const OUT_OF_HEAP = "ran out of memory: raise its heap with NODE_OPTIONS=--max-old-space-size=<MiB>";

/**
 * Runs the job in a child process, and settles when that process has exited. Uses no timer, because the caller may have
 * fake timers.
 */
export async function call<Returned extends JobReport>(
  job: Job,
  { signal, onProgress, cwd }: CheckOptions,
): Promise<Returned> {
  signal?.throwIfAborted();
  const child = fork(join(import.meta.dirname, "call-process.js"), {
    cwd,
    // Inherits no flags. They would load the caller's test runner, or run its `--eval` again.
    execArgv: [],
    // Only the calling process handles Ctrl-C. The child exits when the calling process does.
    detached: true,
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  const warnings: string[] = [];
  const ended = endingOf(child, listenerOf(onProgress, warnings));
  send(child, job);
  // `check` and `merge` are killed. They start nothing that needs cleanup, and read no messages while they judge.
  const abort = (): void =>
    job.name === "check" || job.name === "merge" ? void child.kill("SIGKILL") : send(child, "abort");
  // Listens on a derived signal. Many calls may share one signal, and Node.js would warn about too many listeners.
  const own = signal && AbortSignal.any([signal]);
  own?.addEventListener("abort", abort);
  const ending = await ended;
  own?.removeEventListener("abort", abort);
  signal?.throwIfAborted();
  if ("error" in ending) throw new IdemproofError(ending.error.code, ending.error.message);
  return { ...ending.report, warnings } as Returned;
}

/** Ignores send errors. If the process has exited, `endingOf` reports why. */
function send(child: ChildProcess, message: ToCall): void {
  if (child.connected) child.send(message, () => undefined);
}

function endingOf(child: ChildProcess, listener: (progress: Progress) => void): Promise<Ending> {
  let ending: Ending | undefined;
  let stderr = "";
  let isOutOfHeap = false;
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    isOutOfHeap ||= (stderr + text).includes("heap out of memory");
    stderr = (stderr + text).slice(-STDERR_CHARACTERS_MAX);
  });
  // Ignores unknown messages, because Node.js sends its own under `node --watch`.
  child.on("message", (message: FromCall) => {
    if ("progress" in message) listener(message.progress);
    else if ("report" in message || "error" in message) ending ??= message;
  });
  return new Promise((resolve) => {
    const lost = (how: string): Ending => ({
      error: {
        code: "internal",
        message: `the process of the call ${isOutOfHeap ? OUT_OF_HEAP : `${how}\n${stderr}`}`.trim(),
      },
    });
    child.on("error", (error) => resolve(lost(`did not start (${error.message})`)));
    child.on("close", (code, signal) =>
      resolve(ending ?? lost(`ended without a report (${signal ?? `exit code ${code}`})`)),
    );
  });
}

/** Collects the warnings. The first error that `onProgress` throws also becomes a warning. */
function listenerOf(onProgress: CheckOptions["onProgress"], warnings: string[]): (progress: Progress) => void {
  let hasThrown = false;
  return async (progress) => {
    if (progress.type === "warning") warnings.push(progress.message);
    try {
      await onProgress?.(progress);
    } catch (error) {
      if (!hasThrown) warnings.push(`onProgress threw: ${messageOf(error)}`);
      hasThrown = true;
    }
  };
}
