/**
 * Lists the values in a response that a later request may use ("offers"), each with the location from which a `setup`
 * step can read it.
 */

import { unescape as percentDecoded } from "node:querystring";
import { fieldIn, isPattern } from "../../core/field.ts";
import { parseJsonWithIds, valueAt } from "../../core/json.ts";
import type { Headers } from "../../model/target/operation.ts";
import { cookiesIn } from "../cookies.ts";
import { exactLeavesIn, slotName } from "./slots.ts";

export interface Reply {
  readonly status: number;
  /** The header names are in lower case. */
  readonly headers: Headers;
  readonly body: string;
}

/** The location of a value in a response, in the format of a `setup` step. */
export interface Source {
  readonly value?: string;
  readonly header?: string;
}

export interface Offer {
  readonly name: string;
  readonly value: string;
  readonly source: Source;
}

/** Only this many values of a response are used, which cuts off long lists. */
const OFFERS_MAX = 2_000;
const OF_EVERY_RESPONSE =
  /^(date|etag|vary|server|set-cookie|location|(content|access-control|cache)-.*|x-request-id)$/;
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", quot: '"', lt: "<", gt: ">" };
export const LAST_SEGMENT = /([^/?#]+)\/?(?:[?#]|$)/;
const TAG = /<(?:input|meta)\b[^>]*>/gi;

export function offersIn({ headers, body }: Reply): readonly Offer[] {
  const fields = exactLeavesIn(body)
    .slice(0, OFFERS_MAX)
    .filter(({ value }) => typeof value === "string" || typeof value === "number")
    .map(({ pointer, value }) => ({ name: slotName(pointer), source: { value: pointer }, value: String(value) }));
  const others = [
    ...Object.entries(headers)
      .filter(([name]) => !OF_EVERY_RESPONSE.test(name))
      .map(([name, text]) => ({ name, source: { header: name, ...(/^Bearer /.test(text) && { value: " (.+)" }) } })),
    // Requires a digit in `location`, because a redirect to `/login` contains no id.
    ...(/\d[^/]*\/?$/.test(headers["location"] ?? "") ? [{ name: "id", source: { header: "location" } }] : []),
    ...[...cookiesIn(headers).keys()].map((name) => ({ name, source: cookieSource(name) })),
    ...(fields.length === 0 ? inPage(body) : []),
  ].map((one) => ({ ...one, value: valueIn({ status: 0, headers, body }, one.source) ?? "" }));
  return [...fields, ...others].filter(({ value }) => value !== "");
}

export function cookieSource(name: string): Source {
  return { header: "set-cookie", value: `(?:^|, )${escaped(name)}=([^;,]*)` };
}

/** Reads a value in the same way as a run. Returns null if the response has no such value. */
export function valueIn({ headers, body }: Reply, { header, value }: Source): string | null {
  const text = header === undefined ? body : headers[header];
  if (text === undefined) return null;
  if (value === undefined) return header === "location" ? (LAST_SEGMENT.exec(text)?.[1] ?? text) : text;
  const field = isPattern(value) ? fieldIn(text, value) : valueAt(parseJsonWithIds(text), value);
  return field === undefined || typeof field === "object" ? null : String(field);
}

/** Reads a value and decodes it as a browser would. Returns null if the response has no such value. */
export function takenFrom(reply: Reply, source: Source): string | number | null {
  const text = valueIn(reply, source);
  if (text === null) return null;
  if (source.header !== undefined) return /^(set-cookie|location)$/.test(source.header) ? percentDecoded(text) : text;
  const field = fieldIn(reply.body, source.value ?? "");
  if (typeof field === "number") return field;
  return /html/.test(reply.headers["content-type"] ?? "") ? withoutEntities(text) : text;
}

function withoutEntities(html: string): string {
  return html.replaceAll(/&(?:#(x[\da-f]{1,4}|\d{1,4})|(amp|quot|lt|gt));/gi, (whole, code?: string, name = "") =>
    code === undefined ? (ENTITIES[name] ?? whole) : String.fromCharCode(Number(`0${code}`)),
  );
}

/** Finds the hidden form fields in an HTML page, such as a CSRF token. */
function inPage(page: string): readonly Omit<Offer, "value">[] {
  return [...page.matchAll(TAG)].flatMap(([tag]) => {
    const [named, name = ""] = /\bname=["']([^"']+)["']/.exec(tag) ?? [];
    if (named === undefined || !/hidden|csrf/i.test(tag)) return [];
    return { name, source: { value: `<(?=[^>]*${escaped(named)})[^>]*(?:value|content)=["']([^"']*)` } };
  });
}

function escaped(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
