/** A request that is sent byte for byte as it was recorded, and copies of it with one thing changed. */
import { setImmediate } from "node:timers/promises";
import { grouped } from "../../../core/grouped.ts";
import { onceFor } from "../../../core/once-for.ts";
import { bodyFields, fieldText, formFields } from "../../../model/client/request-fields.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { isWhole, type Outline, piecesOf } from "./body-outline.ts";
import { type Content, contentOf, outlineIn } from "./request-content.ts";

/** The largest body that is copied into the history, where every attempt repeats it. */
const SHOWN_BYTES_MAX = 8 * 1024;
/** The chunk size for searching a large body. Chunks overlap, so that no value is missed at a boundary. */
const PIECE = { bytes: 128 * 1024, overlap: 4 * 1024 };

/** A part of a multipart form: its name, and the name of its file or its value. */
const PART = /; name="([^"]+)"(?:; filename="([^"]*)"|\r\n\r\n(.*)\r\n)/g;

type Pairs = readonly (readonly [name: string, value: string])[];

export function pairsOf(rawHeaders: readonly string[]): Pairs {
  return rawHeaders.flatMap((name, index) => (index % 2 === 0 ? [[name, rawHeaders[index + 1] ?? ""] as const] : []));
}

/** Builds a request with exactly these bytes, except that a body is always sent with a Content-Length. */
export function exactRequest(method: string, path: string, given: Pairs, body: Uint8Array): HttpRequest {
  const { headers, raw } = framed(method, given, body.length);
  const exact = { headers: raw, body };
  const { bytes, problem } = contentOf({ headers, body: "", exact });
  const isShown = problem === undefined && bytes.length <= SHOWN_BYTES_MAX;
  return { method, path, headers, body: isShown ? bytes.toString() : `(${bytes.length} bytes)`, exact };
}

/** The decompressed body as text. A large body is shortened. */
export function bodyTextOf(request: HttpRequest): string {
  return outlineIn(request).text.toString();
}

/** Yields the body's text in chunks, skips binary data, and lets the event loop run between chunks. */
export async function* allTextsOf(request: HttpRequest): AsyncIterable<string> {
  yield bodyTextOf(request);
  for (const cut of outlineIn(request).cuts)
    for (let from = 0; from < cut.length; from += PIECE.bytes) {
      const piece = cut.subarray(from, from + PIECE.bytes + PIECE.overlap);
      if (!isText(piece)) continue;
      await setImmediate();
      yield piece.toString();
    }
}

/** The full body, decompressed. */
export function wholeBodyOf(request: HttpRequest, encoding: BufferEncoding = "utf8"): string {
  return request.exact ? contentOf(request).bytes.toString(encoding) : request.body;
}

/** The fields of a request's query and body, by JSON pointer. */
export const fieldsOf = onceFor(fieldsIn);

function fieldsIn(request: HttpRequest): ReadonlyMap<string, string> {
  const [body, type = ""] = [bodyTextOf(request), request.headers["content-type"]];
  const parts = type.includes("multipart") ? [...body.matchAll(PART)] : [];
  const fields = new Map([...formFields(request.path.split("?")[1] ?? ""), ...bodyFields(body, type)]);
  return new Map([
    ...[...fields.keys()].flatMap((pointer) => (pointer ? [[pointer, fieldText(fields, pointer) ?? ""] as const] : [])),
    ...parts.map(([, name, file, value = ""]) => [`/${name}`, file ?? value] as const),
  ]);
}

/**
 * Copies a request with some parts replaced.
 * `parts.body` is an edited `bodyTextOf`, and is compressed as the original was. An unreadable body stays unchanged.
 */
export function changed(
  request: HttpRequest,
  parts: { path?: string; headers?: Pairs; body?: Buffer; cuts?: Outline["cuts"] },
): HttpRequest {
  const { method, exact } = request;
  const { path = request.path, headers = headersOf(request) } = parts;
  const old = outlineIn(request);
  const outline = { ...old, text: parts.body ?? old.text, cuts: parts.cuts ?? old.cuts };
  const { compress, problem } = "content-encoding" in request.headers ? contentOf(request) : ({} as Partial<Content>);
  const isSame = outline.text.equals(old.text) && outline.cuts.every((cut, at) => cut === old.cuts[at]);
  const isKept = isSame || problem !== undefined || !isWhole(outline);
  if (compress === undefined && old.cuts.length > 0)
    return sharingBulk(method, path, headers, isKept ? old : outline, isKept ? exact : undefined);
  const whole = (): Uint8Array => Buffer.concat(piecesOf(outline));
  const body = isKept ? exact?.body : (compress?.(whole()) ?? whole());
  return exactRequest(method, path, headers, body ?? new Uint8Array());
}

export function headersOf({ exact }: HttpRequest): Pairs {
  return pairsOf(exact?.headers ?? []);
}

/** Copies a request with `from` replaced by `to`, wherever it is a whole value in the path, headers, or body. */
export function withReplaced(request: HttpRequest, from: string, to: string): HttpRequest {
  const patternOf = (value: string) => new RegExp(`(?<![\\w.-])${value.replace(/\W/g, "\\$&")}(?![\\w.-])`, "g");
  const inForm = (value: string): string => String(new URLSearchParams({ "": value })).slice(1);
  const replaced = (text: string): string =>
    text.replace(patternOf(from), () => to).replace(patternOf(inForm(from)), () => inForm(to));
  const inBytes = (bytes: Buffer): Buffer => {
    const isThere = [from, inForm(from)].some((text) => bytes.includes(text, 0, "latin1"));
    return isThere ? Buffer.from(replaced(bytes.toString("latin1")), "latin1") : bytes;
  };
  const { text, cuts } = outlineIn(request);
  return changed(request, {
    path: replaced(request.path),
    headers: headersOf(request).map(([name, value]) => [
      name,
      value.replaceAll('"', "") === from ? replaced(value) : value,
    ]),
    body: inBytes(text),
    cuts: cuts.map((cut) => (isText(cut.subarray(0, PIECE.bytes)) ? inBytes(cut) : cut)),
  });
}

/**
 * Builds a request whose large body is assembled only for sending, so that copies of an upload share their memory.
 * `same` is an existing request with an identical body.
 */
function sharingBulk(
  method: string,
  path: string,
  given: Pairs,
  outline: Outline,
  same?: HttpRequest["exact"],
): HttpRequest {
  const pieces = piecesOf(outline);
  const bytes = pieces.reduce((sum, { length }) => sum + length, 0);
  const { headers, raw } = framed(method, given, bytes);
  let sent: WeakRef<Uint8Array> | undefined;
  const exact = {
    headers: raw,
    get body(): Uint8Array {
      const body = same?.body ?? sent?.deref() ?? Buffer.concat(pieces);
      sent = new WeakRef(body);
      return body;
    },
  };
  const request = { method, path, headers, body: `(${bytes} bytes)`, exact };
  outlineIn(request, outline);
  return request;
}

function framed(method: string, given: Pairs, bytes: number) {
  const pairs = given.filter(([name]) => !/^content-length$/i.test(name));
  const length = bytes > 0 || !["GET", "HEAD"].includes(method) ? ["Content-Length", String(bytes)] : [];
  const byName = [...grouped(pairs, ([name]) => name.toLowerCase())].filter(([name]) => name !== "host");
  const headers = Object.fromEntries(byName.map(([name, same]) => [name, same.map(([, value]) => value).join(", ")]));
  return { headers, raw: [...pairs.flat(), ...length] };
}

/** Tells text from binary data by the absence of zero bytes. A UTF-8 check would fail on a chunk that ends inside a character. */
function isText(bytes: Buffer): boolean {
  return !bytes.includes(0);
}
