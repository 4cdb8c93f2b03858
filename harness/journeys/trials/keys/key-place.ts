/** Locates the idempotency key in a recorded request, and makes copies of the request with a different key or none. */

import { parseJson } from "../../../core/json.ts";
import { bodyFieldsOf } from "../../../http/actions/request/body-fields.ts";
import { bodyTextOf, changed, headersOf, withReplaced } from "../../../http/actions/request/exact-request.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { isNamedAsId } from "../../record/identity/client-ids.ts";
import { DISTINCT_CHARACTERS } from "../../record/identity/request-parts.ts";

export function placeInWords({ placement }: Contract["key"]): string {
  return "header" in placement ? `the header ${placement.header}` : "body" in placement ? placement.body : "the path";
}

/** Returns a new idempotency key in the format of `key`. `hex` must have at least eight random hex digits. */
export function freshKey(key: string, hex: string): string {
  const [end = ""] = /[a-z\d]{0,8}$/i.exec(key) ?? [];
  if (end.length < DISTINCT_CHARACTERS) return key + digitsOf(hex).slice(0, DISTINCT_CHARACTERS);
  const own = /^\d+$/.test(end) ? digitsOf(hex) : /[A-Z]/.test(end) ? hex.toUpperCase() : hex;
  return key.slice(0, -end.length) + own.slice(0, end.length);
}

/** Gives the request a new idempotency key. A long key is replaced everywhere, since the body may repeat the header's key. */
export function withFreshKey(request: HttpRequest, key: string, fresh: string): HttpRequest {
  return key.length < DISTINCT_CHARACTERS ? withKey(request, key, fresh) : withReplaced(request, key, fresh);
}

/**
 * Replaces the idempotency key only in the header or field that carries it, or removes it if `other` is null.
 * Returns the same request if that is not possible.
 */
export function withKey(request: HttpRequest, key: string, other: string | null): HttpRequest {
  const headers = headersOf(request);
  const isOwn = ([, value]: readonly [string, string]): boolean => value.replaceAll('"', "") === key;
  if (headers.some(isOwn)) {
    const rewritten = headers.flatMap((one) => {
      if (!isOwn(one)) return [one];
      return other === null ? [] : [[one[0], one[1].replace(key, () => other)] as const];
    });
    return changed(request, { headers: rewritten });
  }
  // A small key, such as the nonce 1, may equal an id or an amount.
  const fields = bodyFieldsOf(request).filter(({ value }) => String(value) === key);
  const field = fields.find(({ name }) => isNamedAsId({ place: "field", name })) ?? fields[0];
  if (field !== undefined && other === null) return withoutField(request, key);
  if (field !== undefined)
    return field.set(typeof field.value === "number" && /^\d{1,15}$/.test(other ?? "") ? Number(other) : other);
  const [path, query = ""] = request.path.split(/\?(.*)/s);
  const inQuery = inForm(query, key, other);
  return inQuery === undefined ? request : changed(request, { path: inQuery ? `${path}?${inQuery}` : (path ?? "") });
}

function withoutField(request: HttpRequest, key: string): HttpRequest {
  const text = bodyTextOf(request);
  const document = parseJson(text);
  const body =
    document === undefined
      ? inForm(text, key, null)
      : JSON.stringify(document, (_, value) =>
          typeof value !== "object" && String(value) === key ? undefined : value,
        );
  return body === undefined ? request : changed(request, { body: Buffer.from(body) });
}

/** Replaces or removes the key in URL-encoded text. Returns undefined if no field holds the key. */
function inForm(text: string, key: string, other: string | null): string | undefined {
  const pairs = [...new URLSearchParams(text)];
  if (!pairs.some(([, value]) => value === key)) return undefined;
  const rewritten = pairs.flatMap(([name, value]) =>
    value !== key ? [[name, value]] : other === null ? [] : [[name, other]],
  );
  return String(new URLSearchParams(rewritten as [string, string][]));
}

/** Maps hex digits to the digits 1 to 9. Zero is avoided, because a numeric key would lose a leading zero. */
function digitsOf(hex: string): string {
  return [...hex].map((digit) => (Number.parseInt(digit, 16) % 9) + 1).join("");
}
