/** Decompresses the body of a recorded request according to its Content-Encoding. */

import { parseJson } from "../../../core/json.ts";
import { remembered } from "../../../core/remembered.ts";
import { excerpt, type HttpRequest } from "../../../model/target/operation.ts";
import { decoded, encodedLike, unknownEncodingIn } from "../../burst/content-encoding.ts";
import { type Outline, outlineOf } from "./body-outline.ts";

/** Limits the decompressed size. A few kilobytes can expand to gigabytes, and each edited request holds its own copy. */
const CONTENT_MIB_MAX = 16;
/** Content-Encoding values that mean no compression. Some clients wrongly put a charset there. */
const NO_COMPRESSION = /^(utf-?8|(us-)?ascii|iso-8859-1|none|binary)$/i;

type Request = Pick<HttpRequest, "headers" | "body" | "exact">;

export interface Content {
  /** The decompressed body, or the original bytes if decompression failed. */
  readonly bytes: Buffer;
  /** Why the body cannot be read, such as "is not valid gzip". */
  readonly problem?: string;
  /**
   * Compresses an edited body as the original was.
   * Unchanged content gives the recorded bytes. Absent for an uncompressed body.
   */
  readonly compress?: (content: Uint8Array) => Uint8Array;
}

const contents = new WeakMap<object, Content>();
const outlines = new WeakMap<object, Outline>();

export function contentOf({ headers, body, exact }: Request): Content {
  const header = headers["content-encoding"];
  if (exact === undefined) return { bytes: Buffer.from(body) };
  if (header === undefined) return { bytes: bufferOf(exact.body) };
  return remembered(contents, exact, () => contentIn(bufferOf(exact.body), header));
}

/** The cached, shortened form of a request's body. Pass `known` if the request was built from that form. */
export function outlineIn(request: Request, known?: Outline): Outline {
  const owner = request.exact ?? request;
  const outline = known ?? outlines.get(owner) ?? outlineOf(contentOf(request).bytes, request.headers["content-type"]);
  outlines.set(owner, outline);
  return outline;
}

export function contentIn(sent: Buffer, header = ""): Content {
  if (sent.length === 0 || NO_COMPRESSION.test(header)) return { bytes: sent };
  const unknown = unknownEncodingIn(header);
  const bytes = unknown === undefined ? decoded(sent, header, CONTENT_MIB_MAX * 1024 ** 2) : "unknown";
  if (bytes === sent) return { bytes };
  if (typeof bytes !== "string")
    return { bytes, compress: (content) => (bytes.equals(content) ? sent : encodedLike(content, header, sent)) };
  // The body is plain JSON, so the Content-Encoding header is wrong and the service has ignored it.
  if (parseJson(sent.toString()) !== undefined) return { bytes: sent };
  const problems = {
    unknown: `has the Content-Encoding ${excerpt(unknown ?? "")}, which Node.js ${process.versions.node} cannot decompress`,
    corrupt: `is not valid ${excerpt(header)}`,
    oversized: `has more than ${CONTENT_MIB_MAX} MiB after decompression`,
  };
  return { bytes: sent, problem: problems[bytes] };
}

/** One sentence for each route with a body that cannot be read. */
export function unreadBodies(all: readonly { readonly route: string; readonly request: Request }[]): readonly string[] {
  const sentences = all.flatMap(({ route, request }) => {
    const { problem } = contentOf(request);
    if (problem === undefined && outlineIn(request).lacksFields)
      return `the body of ${route} has too many fields, so a key in the body was not looked for. Let the test send fewer`;
    if (problem === undefined) return [];
    return `the body of ${route} ${problem}, so a key in the body was not looked for. Let the test send it uncompressed`;
  });
  return [...new Set(sentences)];
}

/** Wraps the bytes in a Buffer without copying them. */
function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
