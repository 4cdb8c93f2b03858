/** The fields of a JSON body, a form, or a query, each with a way to change it. */

import { parseJson, valueAt } from "../../../core/json.ts";
import { withValue } from "../../../core/payload-text.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { bodyTextOf, changed, fieldsOf } from "./exact-request.ts";
import { outlineIn } from "./request-content.ts";

export interface BodyField {
  readonly name: string;
  readonly value: unknown;
  /** Returns a copy of the request with this field set to `value`. */
  set(value: unknown): HttpRequest;
}

export function bodyFieldsOf(request: HttpRequest): readonly BodyField[] {
  const isForm = /urlencoded/.test(request.headers["content-type"] ?? "");
  const ofForm = isForm ? formFieldsIn(bodyTextOf(request), (body) => withBody(request, body)) : [];
  return [...jsonFieldsAt(request, [...fieldsOf(request).keys()]), ...ofForm];
}

/** The objects inside a JSON body that are not items of a list. */
export function objectFieldsOf(request: HttpRequest): readonly BodyField[] {
  const parents = new Set([...fieldsOf(request).keys()].map((pointer) => pointer.replace(/\/[^/]*$/, "")));
  const pointers = [...parents].filter((pointer) => pointer !== "" && !isItem(pointer));
  return jsonFieldsAt(request, pointers);
}

function jsonFieldsAt(request: HttpRequest, pointers: readonly string[]): readonly BodyField[] {
  const text = bodyTextOf(request);
  const document = parseJson(text);
  return pointers.flatMap((pointer): BodyField | [] => {
    const value = valueAt(document, pointer) ?? null;
    if (value === null) return [];
    return { name: pointer.slice(1), value, set: (other) => withBody(request, withValue(text, pointer, other)) };
  });
}

function withBody(request: HttpRequest, body: string): HttpRequest {
  return changed(request, { body: Buffer.from(body) });
}

export function isItem(name: string): boolean {
  return /\/\d+$/.test(name);
}

export function queryFieldsOf(request: HttpRequest): readonly BodyField[] {
  const [path, query = ""] = request.path.split(/\?(.*)/s);
  return formFieldsIn(query, (other) => changed(request, { path: `${path}?${other}` }));
}

/** The parts of a multipart form that have one line of text. */
export function partFieldsOf(request: HttpRequest): readonly BodyField[] {
  if (!/multipart/.test(request.headers["content-type"] ?? "")) return [];
  const text = outlineIn(request).text.toString("latin1");
  return [...text.matchAll(/(?<=; name="([^"]+)"\r\n\r\n).*(?=\r\n--)/g)].map(({ 0: value, 1: name = "", index }) => ({
    name,
    value,
    set: (other) =>
      changed(request, {
        body: Buffer.from(text.slice(0, index) + other + text.slice(index + value.length), "latin1"),
      }),
  }));
}

function formFieldsIn(form: string, withForm: (other: string) => HttpRequest): readonly BodyField[] {
  const pairs = [...new URLSearchParams(form)];
  return pairs.map(([name, value], at) => ({
    name,
    value,
    set: (other) => withForm(String(new URLSearchParams(pairs.with(at, [name, String(other)])))),
  }));
}
