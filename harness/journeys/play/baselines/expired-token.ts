/** Finds an expired JWT in a request. Only a new recording can replace the token, so a restart would not help. */

import type { HttpRequest } from "../../../model/target/operation.ts";
import { claimsIn } from "../../../model/text/jwt.ts";

/** Returns a message if a JWT in the path or the headers has expired (RFC 7519 section 4.1.4). */
export function expiredTokenIn({ path, headers }: HttpRequest, nowMs = Date.now()): string | undefined {
  for (const claims of claimsIn([path, ...Object.values(headers)].join(" "))) {
    const { exp, iat } = Object(claims);
    if (typeof exp !== "number" || exp * 1000 > nowMs) continue;
    const life = typeof iat === "number" ? ` after ${Math.round(exp - iat)} s` : "";
    return `its token has expired${life}. A longer life for tokens in tests saves new recordings`;
  }
  return undefined;
}
