/** Reads the cookies that responses set, and sends them on as a browser does. Paths and domains are not compared. */
import { type Cookie, parseSetCookie } from "set-cookie-parser";
import type { Headers, HttpRequest } from "../model/target/operation.ts";
import { BETWEEN_COOKIES, keepCookie } from "../model/target/secrets.ts";

/** Cookie values by name. An empty value means a deleted cookie. */
export type Cookies = ReadonlyMap<string, string>;

/** Cookie attributes. They appear in a `cookie` header that was filled from a step's `header: set-cookie`. */
const ATTRIBUTE = /^(path|domain|expires|max-age|samesite|priority)$/i;

/** The cookies that a response sets. */
export function cookiesIn(headers: Headers): Cookies {
  return cookiesOf((headers["set-cookie"] ?? "").split(BETWEEN_COOKIES));
}

/** The cookies that a request carries. */
export function cookiesSentIn(headers: Headers): Cookies {
  const [, text = ""] = Object.entries(headers).find(([name]) => name.toLowerCase() === "cookie") ?? [];
  const all = cookiesOf(text.split(BETWEEN_COOKIES).flatMap((one) => one.split(";")));
  return new Map([...all].filter(([name]) => !ATTRIBUTE.test(name)));
}

/**
 * Builds a `cookie` header value. A later cookie replaces an earlier one with the same name. Returns an empty string if
 * no cookie remains.
 */
export function cookieHeaderOf(...all: readonly Cookies[]): string {
  const pairs = [...new Map(all.flatMap((cookies) => [...cookies]))].filter(([, value]) => value !== "");
  for (const [name, value] of pairs) keepCookie(name, value);
  return pairs.map((pair) => pair.join("=")).join("; ");
}

export function withCookies(request: HttpRequest, ...all: readonly Cookies[]): HttpRequest {
  if (all.every(({ size }) => size === 0)) return request;
  return { ...request, headers: { ...request.headers, cookie: cookieHeaderOf(...all) } };
}

function cookiesOf(lines: readonly string[]): Cookies {
  const named = parseSetCookie(lines, { decodeValues: false, silent: true }).filter(({ name }) => name !== "");
  return new Map(named.map((cookie) => [cookie.name, hasExpired(cookie) ? "" : cookie.value]));
}

/** `Max-Age` takes precedence over `Expires` (RFC 6265 section 5.3). */
function hasExpired({ maxAge, expires }: Cookie): boolean {
  return maxAge === undefined ? Number(expires) < Date.now() : maxAge <= 0;
}
