/** Finds, reads, and signs JSON Web Tokens (RFC 7519). */
import { createHmac } from "node:crypto";
import { parseJson } from "../../core/json.ts";

/** Captures the header and the claims, which are JSON objects in base64url. The signature may be empty. */
export const JWT = /(?<![\w-])(eyJ[\w-]+)\.(e[wy][\w-]+)\.[\w-]*/g;

/** Decodes the header or the claims. Undefined if they are not JSON. */
export function decodedPart(part: string): unknown {
  return parseJson(Buffer.from(part, "base64url").toString());
}

export function encodedPart(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

export function claimsIn(text: string): readonly unknown[] {
  return [...text.matchAll(JWT)].map(([, , claims = ""]) => decodedPart(claims));
}

/** Signs with HMAC. `head` is encoded already, and `bits` is the size of the hash that it names. */
export function signedJwt(head: string, claims: unknown, bits: string, key: string): string {
  const signed = `${head}.${encodedPart(claims)}`;
  return `${signed}.${createHmac(`sha${bits}`, key).update(signed).digest("base64url")}`;
}
