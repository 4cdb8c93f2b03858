/** Reads and decompresses the body of a response. One limit holds before and after decompression. */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import type { Body, Headers, Outcome } from "../model/target/operation.ts";
import { decoded } from "./content-encoding.ts";

/** No order or payment API responds with more. */
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;
/** The history keeps this much of a response. Longer responses are compared by their digest. */
const RECORDED_BYTES_MAX = 16 * 1024;
/** Enough for the last events of a stream. */
const TAIL_BYTES = 4 * 1024;
/** Prefix for a body that no client can read, so that it never equals a readable one. */
const CORRUPT = Buffer.from("(not encoded as Content-Encoding says) ");

/** Kept apart from the bodies, so that no history gets them. */
const tails = new WeakMap<Body, string>();

export class ResponseReader {
  readonly #chunks: Buffer[] = [];
  readonly #readMax: number;
  readonly #recordMax: number;
  #bytes = 0;

  /** With `bytesMax` the whole response is kept, up to this limit. By default the limits of the history hold. */
  constructor(bytesMax?: number) {
    this.#readMax = bytesMax ?? RESPONSE_BYTES_MAX;
    this.#recordMax = bytesMax ?? RECORDED_BYTES_MAX;
  }

  /** False when the response exceeds the limit. */
  add(chunk: Buffer): boolean {
    this.#bytes += chunk.length;
    if (this.#bytes > this.#readMax) return false;
    this.#chunks.push(chunk);
    return true;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Call it when the whole body was added. */
  outcome(status: number, headers: Headers): Outcome {
    const [only] = this.#chunks;
    const bytes = only !== undefined && this.#chunks.length === 1 ? only : Buffer.concat(this.#chunks);
    const content = decoded(bytes, headers["content-encoding"], this.#readMax);
    if (content === "oversized") return { kind: "indeterminate", reason: "oversized" };
    const body = content === "corrupt" ? this.#withDigest(Buffer.concat([CORRUPT, bytes])) : this.#body(content);
    return { kind: "responded", status, headers, body };
  }

  #body(bytes: Buffer): Body {
    // Two bodies that are not UTF-8 may become the same text, so their digest is needed.
    if (bytes.length <= this.#recordMax && isUtf8(bytes)) return { text: bytes.toString("utf8"), bytes: bytes.length };
    return this.#withDigest(bytes);
  }

  #withDigest(bytes: Buffer): Body {
    const digest = createHash("sha256").update(bytes).digest("hex");
    const body = { text: bytes.subarray(0, this.#recordMax).toString("utf8"), bytes: bytes.length, digest };
    if (bytes.length > this.#recordMax)
      tails.set(body, bytes.subarray(this.#recordMax).subarray(-TAIL_BYTES).toString());
    return body;
  }
}

/** The last bytes of a body whose `text` is only its beginning. Empty for any other body. */
export function tailOf(body: Body): string {
  return tails.get(body) ?? "";
}

/** The headers of a response, with repeated ones joined and without the pseudo-headers of HTTP/2. */
export function responseHeaders(headers: NodeJS.Dict<string | string[] | number>): Headers {
  return Object.fromEntries(
    Object.entries(headers)
      .filter(([name, value]) => value !== undefined && !name.startsWith(":"))
      .map(([name, value]) => [name, Array.isArray(value) ? value.join(", ") : String(value)]),
  );
}
