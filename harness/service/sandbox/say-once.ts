/** Prints a warning only once, although each environment of a run produces it. */
import { warn } from "../../core/warning.ts";

const said = new Set<string>();

/** Prints nothing if earlier warnings have covered all `subjects`. */
export function sayOnce(text: string, subjects: readonly string[] = [text]): null {
  if (!subjects.every((one) => said.has(one))) warn(text);
  for (const one of subjects) said.add(one);
  return null;
}
