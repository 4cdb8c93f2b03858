/** The formats of a body, and how a value is written into each. */
import { hash } from "node:crypto";
import { filledIn } from "../../core/placeholder.ts";

/** What the `${name}` in a request stand for. */
export type Values = Readonly<Record<string, string | number>>;

/** Unless the target file names a content type. */
export function contentTypeOf({ body, form }: { readonly body?: unknown; readonly form?: unknown }): string {
  if (form !== undefined) return "application/x-www-form-urlencoded";
  return typeof body === "string" && isXml(body) ? "application/xml" : "application/json";
}

/** A number stays a number where its name is a whole value of JSON, since YAML has to put the name in quotes. */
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

/** Above the ids of seeded rows, and within a signed column of 32 bits. */
const NUMBERS = { from: 1_000_000, count: 2_000_000_000 };

/** `${number}` is the marker for a field that takes no text. A step of `setup` with that name goes first. */
function withNumber(text: string, values: Values): Values {
  const source = values["operation"] ?? values["key"];
  if (source === undefined || !text.includes("${number}")) return values;
  return {
    number: NUMBERS.from + (hash("sha256", String(source), "buffer").readUIntBE(0, 6) % NUMBERS.count),
    ...values,
  };
}

const ENTITIES: Readonly<Record<string, string>> = { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "apos" };

/** The value as it has to stand in this body. One that a pattern found in XML has its entities already. */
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
