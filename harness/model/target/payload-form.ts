/** Writes JSON as the fields of a form (application/x-www-form-urlencoded). */
import { parseJson, stepsOf } from "../../core/json.ts";

/** `{ "card": { "number": "42" }, "items": ["a"] }` becomes `card[number]=42&items[0]=a`. Other text stays as it is. */
export function formText(json: string): string {
  const document = parseJson(json);
  if (typeof document !== "object" || document === null) return json;
  return new URLSearchParams(fieldsOf(document, "")).toString();
}

/** What a form has for a pointer into the JSON that it was written from. */
export function formValue(form: string, pointer: string): string | undefined {
  const name = stepsOf(pointer).reduce(nameWithin, "");
  return new URLSearchParams(form).get(name) ?? undefined;
}

function fieldsOf(value: unknown, name: string): string[][] {
  if (typeof value !== "object" || value === null) return [[name, value === null ? "" : String(value)]];
  return Object.entries(value).flatMap(([key, one]) => fieldsOf(one, nameWithin(name, key)));
}

function nameWithin(outer: string, inner: string): string {
  return outer === "" ? inner : `${outer}[${inner}]`;
}
