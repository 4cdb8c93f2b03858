/** A key of the schema that ends in `Ms` takes milliseconds, or a time with its unit: `leaseMs: 2s`. */
import { DURATION_PATTERN } from "../core/duration.ts";
import { isMap } from "./file-value.ts";
import type { Form } from "./form.ts";

export function isDurationKey(name: PropertyKey | undefined): boolean {
  return typeof name === "string" && /^ms$|Ms$/.test(name);
}

/** Lets a JSON Schema accept the same, so that editors do not mark it. */
export function withDurationsInSchema(schema: unknown, name?: string): unknown {
  if (Array.isArray(schema)) return schema.map((inner) => withDurationsInSchema(inner));
  if (!isMap(schema)) return schema;
  if (!isDurationKey(name) || !takesInteger(schema))
    return Object.fromEntries(Object.entries(schema).map(([key, inner]) => [key, withDurationsInSchema(inner, key)]));
  const { description, default: preset, ...own }: Form = schema;
  const time = { type: "string", pattern: DURATION_PATTERN, title: "a time such as 2s" };
  return { description, default: preset, anyOf: [...(own.anyOf ?? [own]), time] };
}

function takesInteger({ type, anyOf = [] }: Form): boolean {
  return type === "integer" || anyOf.some(takesInteger);
}
