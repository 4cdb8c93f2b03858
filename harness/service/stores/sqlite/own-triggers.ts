/**
 * Counts the triggers that Idemproof has created or dropped in each SQLite file. That separates them from other schema
 * changes, which may change rowids.
 */
import { realpathSync } from "node:fs";

const counts = new Map<string, number>();

/** Call this function after the statements have succeeded. */
export function noteOwnTriggers(path: string, count: number): void {
  counts.set(realpathSync(path), ownTriggersIn(path) + count);
}

export function ownTriggersIn(path: string): number {
  return counts.get(realpathSync(path)) ?? 0;
}
