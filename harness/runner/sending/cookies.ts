/** Reads the cookies that a login sets. */
import type { Headers } from "../../model/target/operation.ts";

/** Repeated headers are joined with commas. A comma in a date is not followed by `name=`. */
const BETWEEN_COOKIES = /,\s+(?=[^\s;,=]+=)/;

/** By name. An empty value deletes a cookie, so it is left out. */
export function cookiesIn(headers: Headers): ReadonlyMap<string, string> {
  const pairs = (headers["set-cookie"] ?? "").split(BETWEEN_COOKIES).map((one) => /^\s*([^=;]+)=([^;]+)/.exec(one));
  return new Map(pairs.flatMap((pair) => (pair?.[1] && pair[2] ? [[pair[1], pair[2]] as const] : [])));
}
