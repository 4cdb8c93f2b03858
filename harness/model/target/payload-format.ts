/** Fills the placeholders of a request, with the escaping that each body format needs. */
import { hash } from "node:crypto";
import { filledIn } from "../../core/placeholder.ts";

/** The values for the `${name}` placeholders in a request. */
export type Values = Readonly<Record<string, string | number>>;

/** The default content type, used if the target file sets none. */
export function contentTypeOf({ body, form }: { readonly body?: unknown; readonly form?: unknown }): string {
  if (form !== undefined) return "application/x-www-form-urlencoded";
  return typeof body === "string" && isXml(body) ? "application/xml" : "application/json";
}

/**
 * Fills the placeholders of a body. A number that replaces a whole JSON value loses the quotes that YAML requires
 * around a placeholder.
 */
export function filledBody(body: string, values: Values): string {
  let text = body;
  const texts: Record<string, string> = {};
  for (const [name, value] of Object.entries(withNumber(body, values))) {
    if (typeof value === "number" && isJson(body)) text = text.replaceAll(`"\${${name}}"`, String(value));
    texts[name] = escapedFor(body, String(value));
  }
  return filledIn(text, texts);
}

export function filledPath(path: string, values: Values): string {
  const encoded = Object.entries(withNumber(path, values)).map(([name, text]) => [name, encodeURIComponent(text)]);
  return filledIn(path, Object.fromEntries(encoded));
}

/** The range of `${number}`: above the ids of seeded rows, and within a signed 32-bit column. */
const NUMBERS = { from: 1_000_000, count: 2_000_000_000 };

/** Adds `${number}`, the marker for numeric fields. A `setup` step with that name takes precedence. */
function withNumber(text: string, values: Values): Values {
  const source = values["operation"] ?? values["key"];
  if (source === undefined || !text.includes("${number}")) return values;
  return {
    number: NUMBERS.from + (hash("sha256", String(source), "buffer").readUIntBE(0, 6) % NUMBERS.count),
    ...values,
  };
}

const ENTITIES: Readonly<Record<string, string>> = { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "apos" };

/**
 * Escapes a value for the format of this body. Keeps existing entities, because a value taken from XML already has
 * them.
 */
export function escapedFor(body: string, value: string): string {
  if (isXml(body)) return value.replace(/[<>"']|&(?!(amp|lt|gt|quot|apos|#\w+);)/g, (one) => `&${ENTITIES[one]};`);
  return isJson(body) ? JSON.stringify(value).slice(1, -1) : value;
}

function isXml(body: string): boolean {
  return /^\s*</.test(body);
}

function isJson(body: string): boolean {
  return /^\s*[[{"]/.test(body);
}
