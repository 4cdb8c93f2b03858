/** Reads the body of an answer, up to a limit. */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import type { Body, Headers } from "../model/target/operation.ts";

/** No order or payment API answers with more. */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
/** The history keeps this much of an answer. Longer answers are compared by their digest. */
const RECORDED_BYTES_MAX = 16 * 1024;

export class AnswerReader {
  readonly #chunks: Buffer[] = [];
  readonly #readMax: number;
  readonly #recordMax: number;
  #bytes = 0;

  /** With `bytesMax` the whole answer is kept, up to this limit. By default the limits of the history hold. */
  constructor(bytesMax?: number) {
    this.#readMax = bytesMax ?? ANSWER_BYTES_MAX;
    this.#recordMax = bytesMax ?? RECORDED_BYTES_MAX;
  }

  /** False when the answer exceeds the limit. */
  add(chunk: Buffer): boolean {
    this.#bytes += chunk.length;
    if (this.#bytes > this.#readMax) return false;
    this.#chunks.push(chunk);
    return true;
  }

  get bytes(): number {
    return this.#bytes;
  }

  body(): Body {
    const [only] = this.#chunks;
    const bytes = only !== undefined && this.#chunks.length === 1 ? only : Buffer.concat(this.#chunks);
    // Two bodies that are not UTF-8 may become the same text, so their digest is needed.
    if (bytes.length <= this.#recordMax && isUtf8(bytes)) return { text: bytes.toString("utf8"), bytes: bytes.length };
    const digest = createHash("sha256").update(bytes).digest("hex");
    return { text: bytes.subarray(0, this.#recordMax).toString("utf8"), bytes: bytes.length, digest };
  }
}

/** The headers of an answer, with repeated ones joined and without the pseudo-headers of HTTP/2. */
export function answerHeaders(headers: NodeJS.Dict<string | string[] | number>): Headers {
  return Object.fromEntries(
    Object.entries(headers)
      .filter(([name, value]) => value !== undefined && !name.startsWith(":"))
      .map(([name, value]) => [name, Array.isArray(value) ? value.join(", ") : String(value)]),
  );
}
