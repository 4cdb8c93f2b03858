/** A request that is sent byte for byte as it was recorded, and copies of it with one thing changed. */
import { grouped } from "../../../core/grouped.ts";
import { bodyFields, fieldText, formFields } from "../../../model/client/request-fields.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { contentOf } from "./request-content.ts";

/** The history keeps this much of a body, for each of its many attempts. */
const SHOWN_BYTES_MAX = 8 * 1024;

/** A part of a multipart form: its name, and the name of its file or its value. */
const PART = /; name="([^"]+)"(?:; filename="([^"]*)"|\r\n\r\n(.*)\r\n)/g;

type Pairs = readonly (readonly [name: string, value: string])[];

export function pairsOf(rawHeaders: readonly string[]): Pairs {
  return rawHeaders.flatMap((name, index) => (index % 2 === 0 ? [[name, rawHeaders[index + 1] ?? ""] as const] : []));
}

/** Only the framing may differ: a body always has its length. */
export function exactRequest(method: string, path: string, given: Pairs, body: Uint8Array): HttpRequest {
  const pairs = given.filter(([name]) => !/^content-length$/i.test(name));
  const length = body.length > 0 || !["GET", "HEAD"].includes(method) ? ["Content-Length", String(body.length)] : [];
  const byName = [...grouped(pairs, ([name]) => name.toLowerCase())].filter(([name]) => name !== "host");
  const headers = Object.fromEntries(byName.map(([name, same]) => [name, same.map(([, value]) => value).join(", ")]));
  const exact = { headers: [...pairs.flat(), ...length], body };
  const { bytes, problem } = contentOf({ headers, body: "", exact });
  const isShown = problem === undefined && bytes.length <= SHOWN_BYTES_MAX;
  return { method, path, headers, body: isShown ? bytes.toString() : `(${bytes.length} bytes)`, exact };
}

/** Decompressed. */
export function wholeBodyOf(request: HttpRequest, encoding: BufferEncoding = "utf8"): string {
  return request.exact ? contentOf(request).bytes.toString(encoding) : request.body;
}

/** Those of its query and its body, by their JSON pointers. */
export function fieldsOf(request: HttpRequest): ReadonlyMap<string, string> {
  const [body, type = ""] = [wholeBodyOf(request), request.headers["content-type"]];
  const parts = type.includes("multipart") ? [...body.matchAll(PART)] : [];
  const fields = new Map([...formFields(request.path.split("?")[1] ?? ""), ...bodyFields(body, type)]);
  return new Map([
    ...[...fields.keys()].flatMap((pointer) => (pointer ? [[pointer, fieldText(fields, pointer) ?? ""] as const] : [])),
    ...parts.map(([, name, file, value = ""]) => [`/${name}`, file ?? value] as const),
  ]);
}

/** `parts.body` is plain, and is compressed as the recorded body was. A body that cannot be read stays as it is. */
export function changed(
  request: HttpRequest,
  parts: { path?: string; headers?: Pairs; body?: Uint8Array },
): HttpRequest {
  const { method, path, exact } = request;
  const { compress, problem } = contentOf(request);
  const body = parts.body && problem === undefined ? (compress?.(parts.body) ?? parts.body) : exact?.body;
  return exactRequest(method, parts.path ?? path, parts.headers ?? headersOf(request), body ?? new Uint8Array());
}

export function headersOf({ exact }: HttpRequest): Pairs {
  return pairsOf(exact?.headers ?? []);
}

/** With another text wherever this one is a whole value. */
export function withReplaced(request: HttpRequest, from: string, to: string): HttpRequest {
  const patternOf = (value: string) => new RegExp(`(?<![\\w.-])${value.replace(/\W/g, "\\$&")}(?![\\w.-])`, "g");
  const inForm = (value: string): string => String(new URLSearchParams({ "": value })).slice(1);
  const replaced = (text: string): string =>
    text.replace(patternOf(from), () => to).replace(patternOf(inForm(from)), () => inForm(to));
  return changed(request, {
    path: replaced(request.path),
    headers: headersOf(request).map(([name, value]) => [
      name,
      value.replaceAll('"', "") === from ? replaced(value) : value,
    ]),
    body: Buffer.from(replaced(wholeBodyOf(request, "latin1")), "latin1"),
  });
}
