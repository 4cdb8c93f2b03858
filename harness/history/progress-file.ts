/**
 * Reads and writes the progress file, from which `--resume` continues an interrupted run. It has one JSON value on each
 * line. A resumed run only appends, so killing that run loses no earlier line.
 */

import { appendFileSync, existsSync, statSync, truncateSync } from "node:fs";
import { messageOf } from "../core/fail.ts";
import { warn } from "../core/warning.ts";
import { linesOf, textOf } from "./lines.ts";

/**
 * Yields each complete line of the file, parsed, with its end offset. Skips an incomplete last line, which a killed
 * process may leave. Throws if the file has any other damage.
 */
export function* progressIn(path: string): Generator<{ readonly entry: unknown; readonly endsAt: number }> {
  const size = existsSync(path) ? statSync(path).size : 0;
  let endsAt = 0;
  for (const line of size > 0 ? linesOf(path) : []) {
    endsAt += line.until - line.from + 1;
    if (endsAt <= size) yield { entry: JSON.parse(textOf(line)), endsAt };
  }
}

/**
 * Returns a function that appends entries after the first `keptBytes` of the file. The file is unchanged until the
 * first call. After a write error, it stops writing, because later entries depend on earlier ones.
 */
export function progressWriter(path: string, keptBytes: number): (entries: readonly object[]) => void {
  let state: "unused" | "open" | "failed" = "unused";
  return (entries) => {
    if (state === "failed") return;
    try {
      if (state === "unused" && existsSync(path)) truncateSync(path, keptBytes);
      state = "open";
      appendFileSync(path, entries.map((one) => `${JSON.stringify(one)}\n`).join(""));
    } catch (error) {
      state = "failed";
      warn(`--resume will repeat the trials from here on, because ${path} cannot be written: ${messageOf(error)}`);
    }
  };
}
