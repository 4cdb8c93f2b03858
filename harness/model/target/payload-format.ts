/** The formats of a body, and how a value is written into each. */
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
  for (const [name, value] of Object.entries(values)) {
    if (typeof value === "number" && isJson(body)) text = text.replaceAll(`"\${${name}}"`, String(value));
    texts[name] = escapedFor(body, String(value));
  }
  return filledIn(text, texts);
}

export function filledPath(path: string, values: Values): string {
  const encoded = Object.entries(values).map(([name, text]) => [name, encodeURIComponent(text)]);
  return filledIn(path, Object.fromEntries(encoded));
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
