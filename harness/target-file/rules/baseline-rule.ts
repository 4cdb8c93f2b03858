/**
 * `bench` compares against a baseline that bypasses key handling. The baseline must differ from the normal setup, or
 * every cost would be zero.
 */

import { isMap } from "../../core/json.ts";
import { type Json, type Path, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";

export function withoutKeyLayer(map: Json, path: Path, names: readonly string[]): readonly Mistake[] {
  const given = valueIn(map, path);
  if (!isMap(given) || names.some((name) => given[name] !== undefined)) return [];
  return [
    { path, problem: `found an empty map, expected ${names.join(" or ")}, which switch off the handling of keys` },
  ];
}
