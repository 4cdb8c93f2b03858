/** A warning that each environment of a run would repeat. */
import { warn } from "../../core/warning.ts";

const said = new Set<string>();

/** `subjects`: it stays silent if earlier warnings had all of them. */
export function sayOnce(text: string, subjects: readonly string[] = [text]): null {
  if (!subjects.every((one) => said.has(one))) warn(text);
  for (const one of subjects) said.add(one);
  return null;
}
