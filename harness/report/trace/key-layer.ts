/** Which statements of a trace decide about a key. */
import { type Deed, isStatement, rowsOf } from "./timeline.ts";

/** Says whether a statement uses a table of keys. A log may have the key too, but no request looks for it there. */
export function keyLayerIn(deeds: readonly Deed[]): (deed: Deed) => boolean {
  const steps = deeds.filter(isStatement).map(({ step }) => step);
  // A service may hash the key with its caller. Then an insert that may do nothing shows the table.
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
    // A lock on the key names no table.
    return used.length === 0 ? step.hasKey === true : used.some((table) => tables.has(table));
  };
}

function isClaim(text: string): boolean {
  return /^insert ignore\b|^insert\b.* on (conflict|duplicate)\b|^setnx |^set .* nx\b/i.test(text);
}
