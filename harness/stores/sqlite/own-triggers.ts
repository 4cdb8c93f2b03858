/** Counts the triggers that a run has made or dropped in each file. Any other change of its schema may have moved rows. */
import { realpathSync } from "node:fs";

const counts = new Map<string, number>();

/** Call this function after the statements have succeeded. */
export function noteOwnTriggers(path: string, count: number): void {
  counts.set(realpathSync(path), ownTriggersIn(path) + count);
}

export function ownTriggersIn(path: string): number {
  return counts.get(realpathSync(path)) ?? 0;
}
