/** Runs a shell command of the target file for its output. Its errors never repeat the command, which may have passwords. */
import { spawn } from "node:child_process";
import { atEnd } from "../../core/at-end.ts";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import { excerpt } from "../../model/target/operation.ts";
import { unlessAborted } from "../../service/abort.ts";
import { sendSignal } from "../../service/process/send-signal.ts";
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
    if (!isOver && child.pid !== undefined) sendSignal(-child.pid, "SIGKILL");
    child.stdout.destroy();
    child.stderr.destroy();
  });
  const output = new Promise<string>((resolve, reject) => {
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
      if (stdout.length > GROUND_TRUTH_CHARACTERS_MAX) reject(tooManyRows());
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (stderr.length < STDERR_CHARACTERS_MAX) stderr += text;
    });
    child.on("error", ({ message }) => reject(new Error(`the command failed: ${message}`)));
    child.on("close", (code) => {
      isOver = true;
      if (code === 0) resolve(stdout);
      else reject(new Error(`the command failed: ${excerpt(stderr.trim()) || "it wrote nothing"}`));
    });
  });
  const printed = await withTimeLimit(unlessAborted(signal, output), timeoutMs);
  if (printed === null) throw new Error(`the command did not finish within ${timeoutMs} ms`);
  return printed;
}
