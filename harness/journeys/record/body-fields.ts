/** The fields of a JSON body or a form, each with a way to change it. */
import { parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { bodyTextOf, changed, fieldsOf } from "./exact-request.ts";

export interface BodyField {
  readonly name: string;
  readonly value: unknown;
  /** A copy of the request that has this value there. */
  set(value: unknown): HttpRequest;
}

export function bodyFieldsOf(request: HttpRequest): readonly BodyField[] {
  const text = bodyTextOf(request);
  const document = parseJson(text);
  const withBody = (body: string): HttpRequest => changed(request, { body: Buffer.from(body) });
  const ofJson = [...fieldsOf(request).keys()].flatMap((pointer): BodyField | [] => {
    const value = valueAt(document, pointer) ?? null;
    if (value === null) return [];
    return { name: pointer.slice(1), value, set: (other) => withBody(withValue(text, pointer, other)) };
  });
  const pairs = /urlencoded/.test(request.headers["content-type"] ?? "") ? [...new URLSearchParams(text)] : [];
  const ofForm = pairs.map(
    ([name, value], at): BodyField => ({
      name,
      value,
      set: (other) => withBody(String(new URLSearchParams(pairs.with(at, [name, String(other)])))),
    }),
  );
  return [...ofJson, ...ofForm];
}
