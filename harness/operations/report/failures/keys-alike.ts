/** Finds why a service could confuse two different keys. */

/**
 * `case`: the keys differ only in case. `suffix`: one key extends the other. `end`: long keys differ only in their last
 * character.
 */
export type Likeness = "case" | "suffix" | "end";

/** Keys longer than this can collide when a column or an index truncates them. */
const LONG = 32;

/** Returns null if the keys are equal, or not similar. */
export function keysAlike(one: string | null, other: string | null): Likeness | null {
  if (one === null || other === null || one === other || one === "" || other === "") return null;
  if (one.toLowerCase() === other.toLowerCase()) return "case";
  if (one.startsWith(other) || other.startsWith(one)) return "suffix";
  return one.length > LONG && one.length === other.length && one.slice(0, -1) === other.slice(0, -1) ? "end" : null;
}
