/** Finds why a service could confuse two different keys. */

/** `case`: they differ only in upper and lower case. `suffix`: one is the other with more at its end. */
export type Likeness = "case" | "suffix" | "end";

/** Keys that share a prefix of this length collide in a column or an index that is too short. */
const LONG = 32;

/** Null: they are equal, or not alike. */
export function keysAlike(one: string | null, other: string | null): Likeness | null {
  if (one === null || other === null || one === other || one === "" || other === "") return null;
  if (one.toLowerCase() === other.toLowerCase()) return "case";
  if (one.startsWith(other) || other.startsWith(one)) return "suffix";
  return one.length > LONG && one.length === other.length && one.slice(0, -1) === other.slice(0, -1) ? "end" : null;
}
