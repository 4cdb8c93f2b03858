/**
 * Reports variables that a compose file uses but that are not set. Compose fails on required variables, and replaces
 * others with an empty string.
 */
import { warn } from "../../core/warning.ts";

const UNSET = /required variable \\?"?(\w+)\\?"? is missing|The \\?"(\w+)\\?" variable is not set/g;

/** The warnings already printed. A run reads the compose file several times. */
const told = new Set<string>();

/** `stderr` comes from `docker compose config`. Returns null if it names no unset variable. */
export function unsetFix(stderr: string): string | null {
  const names = [...new Set([...stderr.matchAll(UNSET)].map(([, required, other]) => required ?? other))];
  if (names.length === 0) return null;
  return `the compose file uses ${names.join(", ")} without a value. Export ${names.length === 1 ? "it" : "them"}, or name a file with test values in start.compose.envFile`;
}

export function warnOfUnset(stderr: string): void {
  const fix = unsetFix(stderr);
  if (fix === null || told.has(fix)) return;
  told.add(fix);
  warn(`warning: ${fix}`);
}
