/** Describes how a process exited, for error messages. */
import type { Exit, KeptProcess } from "./reaper.ts";

export function exitInWords({ code, signal }: Exit): string {
  return signal ?? `exit code ${code}`;
}

/** Describes how the process exited and where its log is. Returns null while it is running. */
export function endInWords(name: string, { exit, log }: KeptProcess): string | null {
  return exit === null ? null : `${name} ended with ${exitInWords(exit)} (its output is in ${log})`;
}
