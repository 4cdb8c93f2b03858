/** A form is a body with other brackets. With its fields as the body, every rule and every variation works for it too. */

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

/** Both a form and a body. */
export function formRules(operation: Json): readonly Mistake[] {
  const { form, body } = mapIn(operation, ["request"]);
  if (form === undefined || body === undefined || JSON.stringify(form) === JSON.stringify(body)) return [];
  return [{ path: ["request", "form"], isName: true, problem: "found `body` too, expected only one of the two" }];
}

/** The same for what callers send. */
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
