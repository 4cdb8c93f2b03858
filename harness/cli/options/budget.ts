/** `--budget`: how long a run may take. */
import { InvalidArgumentError } from "commander";
import { typedMs } from "./duration.ts";

/** Reads `90s`, `5m`, `1h`, or a number of seconds, and returns milliseconds. */
export function budgetOf(text: string): number {
  const ms = typedMs(text) ?? 0;
  if (ms > 0) return ms;
  throw new InvalidArgumentError("Expected a time such as 90s, 5m, or 1h.");
}
