/** Finds the statements of a trace that check or claim an idempotency key. */
import { type Deed, isStatement, rowsOf } from "./timeline.ts";

/**
 * Returns a predicate for statements that use a key table. A log table may contain the key too, but does not count,
 * because no request looks the key up there.
 */
export function keyLayerIn(deeds: readonly Deed[]): (deed: Deed) => boolean {
  const steps = deeds.filter(isStatement).map(({ step }) => step);
  // No statement contains the key if the service hashes it with the caller. A conditional insert then identifies the
  // key table.
  const keyed = steps.filter((step) => (steps.some(({ hasKey }) => hasKey) ? step.hasKey : isClaim(step.text)));
  const deciding = keyed.filter(
    (step) => step.hasFailed || rowsOf(step) === 0 || isClaim(step.text) || !step.text.startsWith("insert"),
  );
  const known = new Set(deciding.flatMap(({ reads, writes }) => [...reads, ...writes]));
  const read = new Set(steps.flatMap((step) => (step.writes.length > 0 ? [] : step.reads)));
  const written = keyed.flatMap(({ writes }) => writes);
  const tables = new Set([...known, ...written.filter((table) => known.size === 0 || read.has(table))]);
  return ({ step }) => {
    if (step.type !== "statement") return false;
    const used = [...step.reads, ...step.writes];
    // A statement without a table, such as a lock on the key, counts if it contains the key.
    return used.length === 0 ? step.hasKey === true : used.some((table) => tables.has(table));
  };
}

export function isClaim(text: string): boolean {
  return /^insert ignore\b|^insert\b.* on (conflict|duplicate)\b|^setnx |^set .* nx\b/i.test(text);
}
