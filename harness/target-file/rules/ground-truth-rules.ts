/** Validates the sources of effects and key records, which are read from a database or over HTTP. */

import { isMap } from "../../core/json.ts";
import { kindOf } from "../../core/placeholder.ts";
import { STORES } from "../../service/stores/list.ts";
import { type Json, mapIn, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { namesGivenToReplicas } from "../start-texts.ts";
import { usesCompose } from "./compose-rules.ts";

export function groundTruthRules(file: Json): readonly Mistake[] {
  return [...columns(file), ...environmentDatabase(file)];
}

const COLUMNS = [
  { sourceName: "effects", column: "operation", meaning: "with the text that the request had as ${operation}" },
  { sourceName: "totals", column: "operation", meaning: "with the text that the request had as ${operation}" },
  { sourceName: "records", column: "key", meaning: "with the key" },
  { sourceName: "records", column: "state", meaning: "with the record's state" },
];

/**
 * Checks the columns of an HTTP source, which the file names. The columns of a query are known only after it has run.
 */
function columns(file: Json): readonly Mistake[] {
  return COLUMNS.flatMap(({ sourceName, column, meaning }) => {
    const path = [sourceName, "columns"];
    const given = valueIn(file, path);
    if (!isMap(given) || Object.hasOwn(given, column)) return [];
    return [{ path, problem: `found no column ${column}, expected one ${meaning}` }];
  });
}

/**
 * Rejects an `on` that names a database which the service is not given. Idemproof must read the database that the
 * service writes to.
 */
function environmentDatabase(file: Json): readonly Mistake[] {
  if (usesCompose(file)) return [];
  const problemOf = (name: string): string =>
    isMap(file["start"])
      ? `found ${name}, a database that Idemproof starts, expected \${${name}} in start.env or start.command too, so that the service uses it`
      : `found ${name}, a database that Idemproof starts, expected a ${kindOf(name)}:// URL: Idemproof does not start this service`;
  const given = namesGivenToReplicas(file);
  const rules = Object.keys(mapIn(file, ["rules"])).map((name) => ["rules", name]);
  return [["effects"], ["totals"], ["records"], ["tables"], ...rules].flatMap((source) => {
    const path = [...source, "on"];
    return [valueIn(file, path)]
      .flat()
      .filter((name): name is string => typeof name === "string" && !given.has(name))
      .filter((name) => STORES.some(({ id }) => id === kindOf(name)))
      .map((name) => ({ path, problem: problemOf(name) }));
  });
}
