/** Rules for the key `work`. */

import { isMap } from "../../core/json.ts";
import { type Json, mapIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";

/**
 * Checks that `work.several` names processes in `start.beside`. With Docker Compose, the names are checked later, when
 * the compose file is read.
 */
export function workRules(file: Json): readonly Mistake[] {
  const { several } = mapIn(file, ["work"]);
  if (!Array.isArray(several) || (isMap(file["start"]) && file["start"]["compose"] !== undefined)) return [];
  const names = Object.keys(mapIn(file, ["start", "beside"]));
  const expected =
    names.length > 0
      ? `a name in start.beside: ${names.join(", ")}`
      : "a name in start.beside, which has none. Workers inside the replicas need no line";
  return several.flatMap((name, index) =>
    typeof name !== "string" || names.includes(name)
      ? []
      : { path: ["work", "several", index], problem: `found ${JSON.stringify(name)}, expected ${expected}` },
  );
}
