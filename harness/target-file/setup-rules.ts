/** Rules for the names that `setup` gives to the requests of a caller. */
import { namesIn } from "../core/placeholder.ts";
import { type Json, mapIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";

const TAKEN: readonly string[] = ["operation", "key"];

export function setupRules(file: Json): readonly Mistake[] {
  const callers = Object.keys(mapIn(file, ["callers"]));
  const namesOf = (caller: string): readonly string[] => Object.keys(mapIn(file, ["callers", caller, "setup"]));
  const made = callers.flatMap(namesOf).filter((name) => !TAKEN.includes(name));
  const usedIn = (part: Json): readonly string[] => namesIn(JSON.stringify(part)).filter((name) => made.includes(name));
  const needed = usedIn(mapIn(file, ["operations"]));
  return callers.flatMap((caller) => {
    const own = namesOf(caller);
    const missing = needed
      .filter((name) => !own.includes(name))
      .map((name) => ({
        path: ["callers", caller],
        isName: true,
        problem: `found no setup.${name}, expected it: every caller sends the operation that has \${${name}}`,
      }));
    const misplaced = own.flatMap((name, index) => {
      const path = ["callers", caller, "setup", name];
      if (TAKEN.includes(name))
        return {
          path,
          isName: true,
          problem: `found the name ${name}, expected another one: the harness fills in \${${name}}`,
        };
      return usedIn(mapIn(file, path))
        .filter((used) => !own.slice(0, index).includes(used))
        .map((used) => ({
          path,
          isName: true,
          problem: `found \${${used}}, expected setup.${used} before this request`,
        }));
    });
    return [...missing, ...misplaced];
  });
}
