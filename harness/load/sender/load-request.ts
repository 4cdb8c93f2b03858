/** A request of a bench, and its text in HTTP/1.1. */
import { validateHeaderName, validateHeaderValue } from "node:http";
import type { Headers, HttpRequest } from "../../model/target/operation.ts";

/** Headers may be a flat list (name, value, name, value): building an object takes longer than writing the request. */
export type LoadRequest = Omit<HttpRequest, "headers"> & { readonly headers: Headers | readonly string[] };

/**
 * The header names and values of the last request. Most are the same in the next one, and need no second validation.
 */
let validFields: readonly string[] = [];

/** `defaults`: headers that the request may replace. Throws if the request cannot be written, such as one with a line break in a header. */
export function requestText(
  { method, headers, body, exact }: LoadRequest,
  path: string,
  defaults: readonly (readonly [name: string, value: string])[],
): string | Buffer {
  if (/[^\x21-\xff]/.test(path))
    throw new Error(`the path ${JSON.stringify(path)} contains characters that HTTP forbids`);
  const fields = Array.isArray(headers) ? headers : Object.entries(headers).flat();
  let head = `${method} ${path} HTTP/1.1\r\n`;
  for (let index = 0; index < fields.length; index += 2) {
    const name = fields[index];
    const value = fields[index + 1];
    if (index >= validFields.length || name !== validFields[index]) validateHeaderName(name);
    if (index >= validFields.length || value !== validFields[index + 1]) validateHeaderValue(name, value);
    head += `${name}: ${value}\r\n`;
  }
  validFields = fields.slice();
  for (const [name, value] of defaults) if (!hasHeader(fields, name)) head += `${name}: ${value}\r\n`;
  head += "connection: keep-alive\r\n";
  const bytes = exact?.body.length ?? Buffer.byteLength(body);
  if (bytes > 0 || (method !== "GET" && method !== "HEAD")) head += `content-length: ${bytes}\r\n`;
  head += "\r\n";
  if (exact !== undefined) return Buffer.concat([Buffer.from(head, "latin1"), exact.body]);
  // The connection writes texts in latin1, which is right only for a body of ASCII characters.
  return bytes === body.length ? head + body : Buffer.concat([Buffer.from(head, "latin1"), Buffer.from(body)]);
}

function hasHeader(fields: readonly string[], name: string): boolean {
  return fields.some((one, at) => at % 2 === 0 && one.length === name.length && one.toLowerCase() === name);
}
