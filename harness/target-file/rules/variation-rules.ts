/** Validates an operation's alternative request bodies: `equal`, `different`, `invalid`, and `compensated`. */

import { isMap } from "../../core/json.ts";
import { variedText } from "../../model/target/payload.ts";
import { type Json, listIn, type Path } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { bodyOf, bodyText, matchesBody } from "../request-body.ts";

export function variationRules(operation: Json): readonly Mistake[] {
  const equal = listIn(operation, ["equal"]).map((one, index): [Path, unknown] => [["equal", index], one]);
  const different = listIn(operation, ["different"]).flatMap((_, index) =>
    listIn(operation, ["different", index]).map((one, side): [Path, unknown] => [["different", index, side], one]),
  );
  const valid = [...equal, ...different].flatMap(([path, variation]) => {
    const mistakes = shape(operation, path, variation);
    return mistakes.length > 0 ? mistakes : droppedReference(operation, path, variation);
  });
  return [...valid, ...["invalid", "compensated"].flatMap((key) => shape(operation, [key], operation[key]))];
}

function shape(operation: Json, path: Path, variation: unknown): readonly Mistake[] {
  if (!isMap(variation)) return [];
  if (typeof variation["raw"] === "string") {
    const others = Object.keys(variation).filter((name) => name !== "raw");
    if (others.length === 0) return [];
    return [{ path, problem: `found ${others.join(", ")} beside raw, expected raw alone: it is the whole body` }];
  }
  if (bodyOf(operation) !== undefined) return [];
  const other = Object.keys(variation).find((name) => !matchesBody(operation, name));
  if (other === undefined) return [];
  const problem = `found ${other}, expected { raw: text }, or a pattern with one group that matches request.body, which is not a JSON object`;
  return [{ path, problem }];
}

/** A variation must keep `${operation}`, or it would be a different request. */
function droppedReference(operation: Json, path: Path, variation: unknown): readonly Mistake[] {
  const plain = bodyText(operation);
  if (!isMap(variation) || !plain.includes("${operation}")) return [];
  if (variedText(plain, variation).includes("${operation}")) return [];
  return [{ path, problem: "found no ${operation}, expected it as in request.body" }];
}
