/**
 * Detects a key with too little indentation. YAML reads it as a separate entry, such as an operation named `success`.
 */

import type { Mistake } from "../mistake.ts";
import { type Form, formsAt, namesIn } from "./form.ts";

/**
 * Adds the likely cause to a mistake in such an entry. Returns null if the entry's name is not one of the keys that
 * entries can have.
 */
export function outdented(mistake: Mistake, root: Form): Mistake | null {
  const [map, name] = mistake.path;
  if (typeof map !== "string" || typeof name !== "string") return null;
  const isKey = formsAt(root, [map]).some(
    ({ additionalProperties: entry }) => typeof entry === "object" && namesIn(entry).includes(name),
  );
  return isKey
    ? { ...mistake, problem: `${mistake.problem}. If ${name} belongs to the entry above it, indent it further` }
    : null;
}
