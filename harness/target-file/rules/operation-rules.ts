/**
 * Rules for one operation: its name, its request, and its baseline without key handling. Paths are relative to the
 * operation.
 */

import { isPattern } from "../../core/field.ts";
import { isMap } from "../../core/json.ts";
import { namesIn } from "../../core/placeholder.ts";
import { contracts } from "../../model/contracts/list.ts";
import { operationName } from "../../model/target/target-operation.ts";
import { type Json, mapIn, valueIn } from "../file-value.ts";
import { formRules } from "../forms.ts";
import { found, type Mistake } from "../mistake.ts";
import { bodyOf, matchesBody } from "../request-body.ts";
import { withoutKeyLayer } from "./baseline-rule.ts";
import { outcomeRules } from "./outcome-rules.ts";
import { pendingRules } from "./pending-rules.ts";
import { variationRules } from "./variation-rules.ts";

export function operationNames(file: Json): readonly Mistake[] {
  return Object.keys(mapIn(file, ["operations"]))
    .filter((name) => !new RegExp(operationName.pattern).test(name))
    .map((name) => {
      const problem = `found the name ${found(name)}, expected ${operationName.title}`;
      return { path: ["operations", name], isName: true, problem };
    });
}

export function operationRules(file: Json, operation: Json): readonly Mistake[] {
  return [
    ...reference(file, operation),
    ...formRules(operation),
    ...pendingRules(operation),
    ...outcomeRules(operation),
    ...variationRules(operation),
    ...keyInBody(file, operation),
    ...keyInPath(file, operation),
    ...withoutKeyLayer(operation, ["baseline"], ["path", "headers"]),
    ...baselineReference(file, operation),
  ];
}

/**
 * Requires `${operation}` in a request without a `setup`. The `effects` query identifies an operation by that value, or
 * by a value from `setup`.
 */
function reference(file: Json, operation: Json): readonly Mistake[] {
  const request = operation["request"];
  if (file["effects"] === undefined || !isMap(request) || operation["setup"] !== undefined) return [];
  const text = JSON.stringify([request["path"], request["body"]]);
  if (text.includes("${operation}")) return [];
  const [other] = namesIn(text);
  const seen = other === undefined ? "no ${operation}" : `\${${other}} and no \${operation}`;
  const problem = `found ${seen} in path or body, expected a field such as note: "\${operation}" that the service stores: \`effects\` returns it in the column \`operation\``;
  return [{ path: ["request"], isName: true, problem }];
}

/** The baseline request also needs `${operation}`, so that its effects can be found in the ground truth. */
function baselineReference(file: Json, operation: Json): readonly Mistake[] {
  const path = valueIn(operation, ["baseline", "path"]);
  const body = JSON.stringify(valueIn(operation, ["request", "body"]) ?? "");
  if (file["effects"] === undefined || typeof path !== "string" || operation["setup"] !== undefined) return [];
  if (`${path}${body}`.includes("${operation}")) return [];
  const problem = `found ${found(path)}, expected \${operation} in it as in request.path, since the body has none`;
  return [{ path: ["baseline", "path"], problem }];
}

function keyInPath(file: Json, operation: Json): readonly Mistake[] {
  const path = valueIn(operation, ["request", "path"]);
  if (valueIn(file, ["contract", "key", "placement", "path"]) === undefined || typeof path !== "string") return [];
  if (path.includes("${key}")) return [];
  const problem = `found ${found(path)}, expected \${key} in it: the contract puts the key in the path`;
  return [{ path: ["request", "path"], problem }];
}

function keyInBody(file: Json, operation: Json): readonly Mistake[] {
  const id = valueIn(file, ["contract", "extends"]);
  const placement =
    valueIn(file, ["contract", "key", "placement"]) ?? contracts.find((contract) => contract.id === id)?.key.placement;
  if (!isMap(placement) || typeof placement["body"] !== "string") return [];
  if (isPattern(placement["body"])) {
    const problem = `found no match of ${placement["body"]} in the body, expected one: the contract puts the key there`;
    return matchesBody(operation, placement["body"]) ? [] : [{ path: ["request"], isName: true, problem }];
  }
  if (bodyOf(operation) !== undefined) return [];
  const problem = `found no JSON object as body, expected one: the contract puts the key at ${found(placement["body"])} in the body`;
  return [{ path: ["request"], isName: true, problem }];
}
