/**
 * Splits a stream of PostgreSQL's protocol into its messages, however the network cut the bytes
 * (PostgreSQL documentation, "Message Formats"). Each message is a type, a length that counts itself, and a body. Only
 * the first messages of a client have no type.
 */

import { ByteQueue } from "../../../core/byte-queue.ts";
import { readText } from "../../store-proxy/unreadable.ts";

export interface Message {
  /** The letter of the message type. Empty for a client's startup messages, which have no type. */
  readonly type: string;
  /** The whole message as it was sent. */
  readonly bytes: Buffer;
}

const LENGTH_BYTES = 4;
/** PostgreSQL's own size limits for messages. */
const BYTES_MAX = { startup: 10_004, typed: 2 ** 30 + 4 };
const NONE = Buffer.alloc(0);

export class MessageReader {
  readonly #waiting = new ByteQueue();
  #isTyped: boolean;

  /**
   * Pass false for a client's stream, whose first messages have no type. Call `beginTyped` after the startup message.
   */
  constructor(isTyped: boolean) {
    this.#isTyped = isTyped;
  }

  /** Call this after the startup message. All later messages begin with a type byte. */
  beginTyped(): void {
    this.#isTyped = true;
  }

  /**
   * Yields every message that these bytes complete. Consume them one by one, because `beginTyped` may be needed between
   * two messages.
   */
  *read(bytes: Buffer): Generator<Message> {
    this.#waiting.push(bytes);
    for (;;) {
      const typeBytes = this.#isTyped ? 1 : 0;
      const length = this.#waiting.peek(typeBytes + LENGTH_BYTES)?.readUInt32BE(typeBytes);
      if (length === undefined) return;
      if (length < LENGTH_BYTES || length > BYTES_MAX[this.#isTyped ? "typed" : "startup"]) {
        throw new RangeError(`it claims a length of ${length} bytes`);
      }
      const whole = this.#waiting.take(typeBytes + length);
      if (whole === null) return;
      yield { type: typeBytes === 0 ? "" : String.fromCharCode(whole[0] ?? 0), bytes: whole };
    }
  }
}

/** Reads the fields of a message's body. */
export class BodyReader {
  readonly #bytes: Buffer;
  #at: number;

  constructor({ type, bytes }: Message) {
    this.#bytes = bytes;
    this.#at = type.length + LENGTH_BYTES;
  }

  text(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    // Most statements and portals have no name.
    const text = end === this.#at ? "" : readText(this.#bytes.subarray(this.#at, end < 0 ? this.#bytes.length : end));
    this.#at = end < 0 ? this.#bytes.length : end + 1;
    return text;
  }

  byte(): string {
    this.#at += 1;
    return String.fromCharCode(this.#bytes[this.#at - 1] ?? 0);
  }

  int32(): number {
    this.#at += 4;
    return this.#at > this.#bytes.length ? 0 : this.#bytes.readInt32BE(this.#at - 4);
  }

  /** Everything that was not read yet. */
  rest(): Buffer {
    return this.#bytes.subarray(this.#at);
  }
}

export function message(type: string, body: Buffer | string = NONE): Buffer {
  const content = typeof body === "string" ? Buffer.from(`${body}\0`) : body;
  const head = Buffer.alloc(type.length + LENGTH_BYTES);
  head.write(type, "latin1");
  head.writeUInt32BE(content.length + LENGTH_BYTES, type.length);
  return Buffer.concat([head, content]);
}
