/** The body of a recorded request as the service reads it, which is after its Content-Encoding. */
import { decoded, encodedLike, unknownEncodingIn } from "../../burst/content-encoding.ts";
import { parseJson } from "../../core/json.ts";
import { excerpt, type HttpRequest } from "../../model/target/operation.ts";
import { type Outline, outlineOf } from "./body-outline.ts";

/** A few kilobytes can hold gigabytes, and each changed copy of a request has its own content. */
const CONTENT_MIB_MAX = 16;
/** Some clients name a charset in this header. */
const NO_COMPRESSION = /^(utf-?8|(us-)?ascii|iso-8859-1|none|binary)$/i;

type Request = Pick<HttpRequest, "headers" | "body" | "exact">;

export interface Content {
  /** Those that were sent, if it has a problem. */
  readonly bytes: Buffer;
  /** Why it cannot be read, such as "is not valid gzip". */
  readonly problem?: string;
  /** Only for a compressed body: what to send for this content. The recorded content gives the recorded bytes. */
  readonly compress?: (content: Uint8Array) => Uint8Array;
}

const contents = new WeakMap<object, Content>();
const outlines = new WeakMap<object, Outline>();

export function contentOf({ headers, body, exact }: Request): Content {
  const header = headers["content-encoding"];
  if (exact === undefined) return { bytes: Buffer.from(body) };
  if (header === undefined) return { bytes: bufferOf(exact.body) };
  const content = contents.get(exact) ?? contentIn(bufferOf(exact.body), header);
  contents.set(exact, content);
  return content;
}

/** Of its content. `known`: the request was made from this one. */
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
  // The header is wrong, and the service has ignored it.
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

/** Without a copy. */
function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
