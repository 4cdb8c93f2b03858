/** Runs a shell command of the target file for its output. Its errors never repeat the command, which may have passwords. */
import { spawn } from "node:child_process";
import { atEnd } from "../../core/at-end.ts";
import { excerpt } from "../../model/target/operation.ts";
import { GROUND_TRUTH_CHARACTERS_MAX, tooManyRows } from "../../service/stores/reading.ts";

/** How much of stderr to keep. This is enough for the excerpt in an error message. */
const STDERR_CHARACTERS_MAX = 10_000;

/** After a timeout or an abort, the command and all its children are killed. */
export async function outputOf(command: string, cwd: string, signal: AbortSignal, timeoutMs: number): Promise<string> {
  signal.throwIfAborted();
  // `detached` creates a new process group, so that a kill also reaches the shell's children.
  const child = spawn("/bin/sh", ["-c", command], { cwd, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  let isOver = false;
  using _ = atEnd(() => {
    if (!isOver) killGroup(child.pid);
    child.stdout.destroy();
    child.stderr.destroy();
  });
  return await new Promise<string>((resolve, reject) => {
    let stdout = "";
    let stderr = "";
    const timer = setTimeout(() => fail(new Error(`the command did not finish within ${timeoutMs} ms`)), timeoutMs);
    const abort = (): void => fail(signal.reason);
    const stopWaiting = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
    };
    const fail = (error: unknown): void => {
      stopWaiting();
      reject(error);
    };
    signal.addEventListener("abort", abort);
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
      if (stdout.length > GROUND_TRUTH_CHARACTERS_MAX) fail(tooManyRows());
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (stderr.length < STDERR_CHARACTERS_MAX) stderr += text;
    });
    child.on("error", ({ message }) => fail(new Error(`the command failed: ${message}`)));
    child.on("close", (code) => {
      isOver = true;
      stopWaiting();
      if (code === 0) resolve(stdout);
      else reject(new Error(`the command failed: ${excerpt(stderr.trim()) || "it wrote nothing"}`));
    });
  });
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // All processes of the group have already exited.
  }
}
