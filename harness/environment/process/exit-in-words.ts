/** How a process of the environment ended, in words. */
import type { Exit, KeptProcess } from "./reaper.ts";

export function exitInWords({ code, signal }: Exit): string {
  return signal ?? `exit code ${code}`;
}

/** Null while the process runs. */
export function endInWords(name: string, { exit, log }: KeptProcess): string | null {
  return exit === null ? null : `${name} ended with ${exitInWords(exit)} (its output is in ${log})`;
}
