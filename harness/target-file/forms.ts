/**
 * Uses the fields of a form as the request's body, so that every rule and variation for bodies also works for forms.
 */

import { isMap } from "../core/json.ts";
import { type Json, mapIn, valueIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";

export function withForms(value: unknown): unknown {
  if (!isMap(value) || !isMap(value["operations"])) return value;
  const operations = Object.entries(value["operations"]).map(([name, operation]) => [name, withForm(operation)]);
  return { ...value, operations: Object.fromEntries(operations) };
}

function withForm(operation: unknown): unknown {
  const request = isMap(operation) ? operation["request"] : undefined;
  if (!isMap(operation) || !isMap(request) || !isMap(request["form"]) || request["body"] !== undefined)
    return operation;
  return { ...operation, request: { ...request, body: request["form"] } };
}

/** Rejects a request that has both a form and a body. */
export function formRules(operation: Json): readonly Mistake[] {
  const { form, body } = mapIn(operation, ["request"]);
  if (form === undefined || body === undefined || JSON.stringify(form) === JSON.stringify(body)) return [];
  return [{ path: ["request", "form"], isName: true, problem: "found `body` too, expected only one of the two" }];
}

/** Rejects a caller's login or setup request that has both a form and a body. */
export function callerFormRules(file: Json): readonly Mistake[] {
  return Object.keys(mapIn(file, ["callers"])).flatMap((caller) => {
    const setup = Object.keys(mapIn(file, ["callers", caller, "setup"])).map((name) => ["setup", name]);
    return [["login"], ...setup].flatMap((part) => {
      const path = ["callers", caller, ...part, "request"];
      const { form, body } = (valueIn(file, path) ?? {}) as Json;
      if (form === undefined || body === undefined) return [];
      return [{ path: [...path, "form"], isName: true, problem: "found `body` too, expected only one of the two" }];
    });
  });
}
