/** Decompresses a body as its Content-Encoding says (RFC 9110 section 8.4). Equal content may compress to different bytes. */
import zlib from "node:zlib";

/** Why a body cannot be decompressed. `corrupt` means that its bytes do not match its `Content-Encoding`. */
export type Undecodable = "corrupt" | "oversized";

type Decoder = (bytes: Buffer, limit: { readonly maxOutputLength: number }) => Buffer;

/** The number of nested encodings is limited, because each costs time. curl has the same limit. */
const ENCODINGS_MAX = 5;

const DECODERS = new Map<string, Decoder | undefined>([
  ["gzip", zlib.unzipSync],
  ["x-gzip", zlib.unzipSync],
  // Some servers leave out the zlib header, and browsers accept that.
  ["deflate", (bytes, limit) => (hasZlibHeader(bytes) ? zlib.inflateSync : zlib.inflateRawSync)(bytes, limit)],
  ["br", zlib.brotliDecompressSync],
  // Node.js supports zstd since 22.15.
  ["zstd", (zlib as { readonly zstdDecompressSync?: Decoder }).zstdDecompressSync],
]);

/** A low Brotli quality, because the default is too slow for every request of a load test. */
const FAST_BROTLI = { params: { [zlib.constants.BROTLI_PARAM_QUALITY]: 4 } };

const ENCODERS = new Map<string, ((content: Uint8Array) => Buffer) | undefined>([
  ["gzip", zlib.gzipSync],
  ["x-gzip", zlib.gzipSync],
  ["deflate", zlib.deflateSync],
  ["br", (content) => zlib.brotliCompressSync(content, FAST_BROTLI)],
  ["zstd", (zlib as { readonly zstdCompressSync?: (content: Uint8Array) => Buffer }).zstdCompressSync],
]);

/**
 * Decompresses a body. At an unknown encoding, it returns the bytes decoded so far, because some servers put a charset
 * into `Content-Encoding`.
 */
export function decoded(body: Buffer, header: string | undefined, bytesMax: number): Buffer | Undecodable {
  if (header === undefined || body.length === 0) return body;
  const encodings = encodingsIn(header);
  if (encodings.length > ENCODINGS_MAX) return "corrupt";
  let content = body;
  try {
    for (const encoding of encodings.toReversed()) {
      const decode = DECODERS.get(encoding);
      if (decode === undefined) break;
      content = decode(content, { maxOutputLength: bytesMax });
    }
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE" ? "oversized" : "corrupt";
  }
  return content;
}

/** Compresses as the header says. `model` is a body with that header, and shows whether `deflate` has a zlib header. */
export function encodedLike(content: Uint8Array, header: string, model: Buffer): Uint8Array {
  return encodingsIn(header).reduce((bytes, encoding, index, { length }) => {
    const isRaw = encoding === "deflate" && index === length - 1 && !hasZlibHeader(model);
    return isRaw ? zlib.deflateRawSync(bytes) : (ENCODERS.get(encoding)?.(bytes) ?? bytes);
  }, content);
}

/** The first encoding of the header that this Node.js cannot decode. */
export function unknownEncodingIn(header = ""): string | undefined {
  return encodingsIn(header).find((encoding) => DECODERS.get(encoding) === undefined);
}

function encodingsIn(header: string): readonly string[] {
  const names = header.toLowerCase().split(/[\s,]+/);
  return names.filter((name) => name !== "" && name !== "identity");
}

/** Checks the two-byte zlib header defined in RFC 1950 section 2.2. */
function hasZlibHeader([method = 0, flags = 0]: Buffer): boolean {
  return (method & 0x0f) === 8 && (method * 256 + flags) % 31 === 0;
}
