/** Writes JSON as the fields of a form (application/x-www-form-urlencoded). */
import { parseJson, stepsOf } from "../../core/json.ts";

/** Marks a repeated form field, because JSON keys must be unique: `extra#2` is the second field named `extra`. */
export const REPEAT = /#(\d+)$/;

/** Converts form fields to JSON. `formText` converts the result back to exactly these fields. */
export function formJson(fields: Iterable<readonly [name: string, value: string]>): string {
  const counts = new Map<string, number>();
  const members = [...fields].map(([name, value]) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return [count === 1 ? name : `${name}#${count}`, value];
  });
  return JSON.stringify(Object.fromEntries(members));
}

export function repeatsField(form: unknown): boolean {
  const names = fieldsOf(form, "").map(([name]) => name);
  return new Set(names).size < names.length;
}

/**
 * Encodes JSON as a form: `{ "card": { "number": "42" }, "items": ["a"] }` becomes `card[number]=42&items[0]=a`.
 * Returns other text unchanged.
 */
export function formText(json: string): string {
  const document = parseJson(json);
  if (typeof document !== "object" || document === null) return json;
  return new URLSearchParams(fieldsOf(document, "")).toString();
}

/** Reads a form field by its JSON pointer. */
export function formValue(form: string, pointer: string): string | undefined {
  const name = stepsOf(pointer).reduce(nameWithin, "");
  const fields = new URLSearchParams(form);
  return fields.get(name) ?? fields.getAll(name.replace(REPEAT, ""))[Number(REPEAT.exec(name)?.[1]) - 1];
}

function fieldsOf(value: unknown, name: string): string[][] {
  if (typeof value !== "object" || value === null) return [[name, value === null ? "" : String(value)]];
  return Object.entries(value).flatMap(([key, one]) => {
    const first = key.replace(REPEAT, "");
    return fieldsOf(one, nameWithin(name, Object.hasOwn(value, first) ? first : key));
  });
}

function nameWithin(outer: string, inner: string): string {
  return outer === "" ? inner : `${outer}[${inner}]`;
}
