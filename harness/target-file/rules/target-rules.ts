/**
 * Rules that a schema cannot express: how the parts of a target file must fit together. Each rule reads the file as
 * its author wrote it. It skips what the schema finds wrong, so that all mistakes are reported at once.
 */

import { isMap } from "../../core/json.ts";
import { commandRules } from "../commands.ts";
import { deliveryRules } from "../deliveries.ts";
import { type Json, mapIn, type Path } from "../file-value.ts";
import { callerFormRules, formRules } from "../forms.ts";
import type { Mistake } from "../mistake.ts";
import { isOnlyMember } from "../related-groups.ts";
import { copiedSpaces } from "../text/foreign-text.ts";
import { deepBodies } from "../text/nesting.ts";
import { contractRules } from "./contract-rules.ts";
import { dependencyRules } from "./dependency-rules.ts";
import { groundTruthRules } from "./ground-truth-rules.ts";
import { keylessRules } from "./keyless-rules.ts";
import { operationNames, operationRules } from "./operation-rules.ts";
import { ownerRuleRules } from "./owner-rule-rules.ts";
import { unknownInHeaders } from "./placeholder-rules.ts";
import { relatedRules } from "./related-rules.ts";
import { setupRules } from "./setup-rules.ts";
import { signRules } from "./sign-rules.ts";
import { startRules } from "./start-rules.ts";
import { workRules } from "./work-rules.ts";

export function brokenRules(file: unknown): readonly Mistake[] {
  if (!isMap(file)) return [];
  // Check the depth first, because the other rules edit bodies and could exhaust the stack.
  const deep = deepBodies(file);
  if (deep.length > 0) return deep;
  const operations = Object.entries(mapIn(file, ["operations"]));
  return [
    ...startRules(file),
    ...workRules(file),
    ...dependencyRules(file),
    ...deliveryRules(file),
    ...signRules(file),
    ...relatedRules(file),
    ...keylessRules(file),
    ...callerFormRules(file),
    ...setupRules(file),
    ...emptyMaps(file),
    ...operationNames(file),
    ...contractRules(file),
    ...groundTruthRules(file),
    ...ownerRuleRules(file),
    ...operations.flatMap(([name, operation]) =>
      isMap(operation) ? rulesOf(file, name, operation).map((mistake) => under(["operations", name], mistake)) : [],
    ),
    ...unknownInHeaders(file),
    ...inexactNumbers(file, []),
    ...copiedSpaces(file),
  ];
}

/**
 * Validates one operation. If it is tested only within a group, it needs no idempotency key, so most rules are skipped.
 */
function rulesOf(file: Json, name: string, operation: Json): readonly Mistake[] {
  if (operation["command"] !== undefined) return commandRules(file, name);
  return isOnlyMember(file, name) ? formRules(operation) : operationRules(file, operation);
}

function under(path: Path, mistake: Mistake): Mistake {
  return { ...mistake, path: [...path, ...mistake.path] };
}

function emptyMaps(file: Json): readonly Mistake[] {
  return ["operations", "callers"]
    .filter((name) => isMap(file[name]) && Object.keys(file[name]).length === 0)
    .map((name) => ({ path: [name], problem: `found an empty map, expected at least one ${name.slice(0, -1)}` }));
}

/**
 * Rejects integers beyond 2^53. YAML numbers are parsed as doubles, so such an integer would be sent with a different
 * value.
 */
function inexactNumbers(value: unknown, path: Path): readonly Mistake[] {
  if (typeof value === "number") {
    if (!Number.isInteger(value) || Number.isSafeInteger(value)) return [];
    const problem = `found a number beyond 2^53, which is read as ${value}, expected it in quotes. To send it as a number, write the whole body as JSON in quotes, or use { raw: … }`;
    return [{ path, problem }];
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    inexactNumbers(inner, [...path, Array.isArray(value) ? Number(name) : name]),
  );
}
