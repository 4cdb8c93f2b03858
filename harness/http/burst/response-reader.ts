/** Reads and decompresses the body of a response. The same size limit applies before and after decompression. */

import { isUtf8 } from "node:buffer";
import { createHash, type Hash } from "node:crypto";
import type { Body, Headers, Outcome } from "../../model/target/operation.ts";
import { outlineOf } from "./body-outline.ts";
import { decoded } from "./content-encoding.ts";

/** No order or payment API sends a larger response. */
export const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;
/** The history keeps this much of a response. Longer responses are compared by their digest. */
const RECORDED_BYTES_MAX = 16 * 1024;
/** How much of the end of a long response is kept. This is enough for the last events of a stream. */
const TAIL_BYTES = 4 * 1024;
/** The prefix for a body that cannot be decompressed, so that it never equals a valid body. */
const CORRUPT = Buffer.from("(not encoded as Content-Encoding says) ");

/** The tails are stored outside the bodies, so that they are not written to the history. */
const tails = new WeakMap<Body, string>();

/** What is kept of a response above the limit. */
interface Large {
  readonly hash: Hash;
  readonly head: Buffer;
  tail: Buffer;
}

export class ResponseReader {
  readonly #chunks: Buffer[] = [];
  readonly #readMax: number;
  readonly #recordMax: number;
  readonly #takesAnySize: boolean;
  #bytes = 0;
  #large: Large | undefined;

  /**
   * With `bytesMax`, the whole response is kept up to that limit. By default, the history's limits apply. With
   * `takesAnySize`, a larger response such as an export is also read, but only its digest, start, and end are kept.
   */
  constructor(bytesMax?: number, takesAnySize = false) {
    this.#readMax = bytesMax ?? RESPONSE_BYTES_MAX;
    this.#recordMax = bytesMax ?? RECORDED_BYTES_MAX;
    this.#takesAnySize = takesAnySize;
  }

  /** False when the response exceeds the limit. */
  add(chunk: Buffer): boolean {
    this.#bytes += chunk.length;
    if (this.#bytes > this.#readMax && !this.#takesAnySize) return false;
    this.#chunks.push(chunk);
    if (this.#bytes > this.#readMax) this.#digestChunks();
    return true;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Call this method after the whole body has been added. */
  outcome(status: number, headers: Headers): Outcome {
    const [only] = this.#chunks;
    const bytes = only !== undefined && this.#chunks.length === 1 ? only : Buffer.concat(this.#chunks);
    const content = decoded(bytes, headers["content-encoding"], this.#readMax);
    if (content === "oversized" && this.#takesAnySize) this.#digestChunks();
    if (this.#large !== undefined)
      return { kind: "responded", status, headers, body: this.#largeBody(this.#large, headers) };
    if (content === "oversized") return { kind: "indeterminate", reason: "oversized" };
    const body = content === "corrupt" ? this.#withDigest(Buffer.concat([CORRUPT, bytes])) : this.#body(content);
    return { kind: "responded", status, headers, body };
  }

  #digestChunks(): void {
    const head = (): Buffer => Buffer.concat(this.#chunks, Math.min(this.#recordMax, this.#bytes));
    const large = this.#large ?? { hash: createHash("sha256"), head: head(), tail: Buffer.alloc(0) };
    for (const chunk of this.#chunks.splice(0)) {
      large.hash.update(chunk);
      large.tail = Buffer.concat([large.tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
    }
    this.#large = large;
  }

  /** A large compressed body is not decompressed, and has no text. */
  #largeBody({ hash, head, tail }: Large, headers: Headers): Body {
    const isPlain = (headers["content-encoding"] ?? "identity") === "identity";
    const body = { text: isPlain ? head.toString() : "", bytes: this.#bytes, digest: hash.digest("hex") };
    if (isPlain) tails.set(body, tail.toString());
    return body;
  }

  #body(bytes: Buffer): Body {
    // Two bodies that are not UTF-8 may become the same text, so their digest is needed.
    if (bytes.length <= this.#recordMax && isUtf8(bytes)) return { text: bytes.toString("utf8"), bytes: bytes.length };
    return this.#withDigest(bytes);
  }

  #withDigest(bytes: Buffer): Body {
    const digest = createHash("sha256").update(bytes).digest("hex");
    const outline = bytes.length > this.#recordMax && outlineOf(bytes.toString(), this.#recordMax);
    const text = bytes.subarray(0, this.#recordMax).toString("utf8");
    const body = { text, bytes: bytes.length, digest, ...(outline && { outline }) };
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
