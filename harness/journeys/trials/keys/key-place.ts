/** Where a recorded request has its key, and copies of the request with another key or none. */
import { parseJson } from "../../../core/json.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { bodyFieldsOf } from "../../record/body-fields.ts";
import { bodyTextOf, changed, headersOf, withReplaced } from "../../record/exact-request.ts";

/** A shorter key may equal another value of the request by chance. */
const DISTINCT_CHARACTERS = 8;

export function placeInWords({ placement }: Contract["key"]): string {
  return "header" in placement ? `the header ${placement.header}` : "body" in placement ? placement.body : "the path";
}

/** A key of the same form. `hex`: at least eight random digits. */
export function freshKey(key: string, hex: string): string {
  const [end = ""] = /[a-z\d]{0,8}$/i.exec(key) ?? [];
  if (end.length < DISTINCT_CHARACTERS) return key + digitsOf(hex).slice(0, DISTINCT_CHARACTERS);
  const own = /^\d+$/.test(end) ? digitsOf(hex) : /[A-Z]/.test(end) ? hex.toUpperCase() : hex;
  return key.slice(0, -end.length) + own.slice(0, end.length);
}

/** For another operation. A body that repeats the key of its header gets the new one too. */
export function withFreshKey(request: HttpRequest, key: string, fresh: string): HttpRequest {
  return key.length < DISTINCT_CHARACTERS ? withKey(request, key, fresh) : withReplaced(request, key, fresh);
}

/** Changes only the place of the key. Null: it is left out. Returns the same request if the place cannot be changed. */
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
  const field = bodyFieldsOf(request).find(({ value }) => String(value) === key);
  if (field !== undefined) return other === null ? withoutField(request, key) : field.set(other);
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

/** Undefined: no field has the key. */
function inForm(text: string, key: string, other: string | null): string | undefined {
  const pairs = [...new URLSearchParams(text)];
  if (!pairs.some(([, value]) => value === key)) return undefined;
  const rewritten = pairs.flatMap(([name, value]) =>
    value !== key ? [[name, value]] : other === null ? [] : [[name, other]],
  );
  return String(new URLSearchParams(rewritten as [string, string][]));
}

/** Without a zero, which a number would lose at its start. */
function digitsOf(hex: string): string {
  return [...hex].map((digit) => (Number.parseInt(digit, 16) % 9) + 1).join("");
}
