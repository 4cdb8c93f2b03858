/**
 * Splits a stream of PostgreSQL's protocol into its messages, however the network cut the bytes
 * (PostgreSQL documentation, "Message Formats"). Each message is a type, a length that counts itself, and a body. Only
 * the first messages of a client have no type.
 */

export interface Message {
  /** The letter that names the message; empty for the untyped messages by which a client begins. */
  readonly type: string;
  /** The whole message as it was sent. */
  readonly bytes: Buffer;
}

const LENGTH_BYTES = 4;
const NONE = Buffer.alloc(0);

export class MessageReader {
  #rest: Buffer = NONE;
  /** Chunks behind `#rest`. They are joined once a message is complete, so that a long message costs one copy. */
  #chunks: Buffer[] = [];
  #missing = 0;
  #isTyped: boolean;

  /** `isTyped`: false for what a client sends first; call `beginTyped` after its startup message. */
  constructor(isTyped: boolean) {
    this.#isTyped = isTyped;
  }

  /** Every message from now on has a type. */
  beginTyped(): void {
    this.#isTyped = true;
  }

  /** Gives every message that these bytes complete. Ask for them one by one: `beginTyped` may come in between. */
  *read(bytes: Buffer): Generator<Message> {
    if (bytes.length < this.#missing) {
      this.#chunks.push(bytes);
      this.#missing -= bytes.length;
      return;
    }
    this.#rest = Buffer.concat([this.#rest, ...this.#chunks, bytes]);
    this.#chunks = [];
    this.#missing = 0;
    for (;;) {
      const typeBytes = this.#isTyped ? 1 : 0;
      const headBytes = typeBytes + LENGTH_BYTES;
      if (this.#rest.length < headBytes) return;
      const end = typeBytes + Math.max(LENGTH_BYTES, this.#rest.readUInt32BE(typeBytes));
      if (this.#rest.length < end) {
        this.#missing = end - this.#rest.length;
        return;
      }
      const whole = this.#rest.subarray(0, end);
      this.#rest = this.#rest.subarray(end);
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
    const text = this.#bytes.toString("utf8", this.#at, end < 0 ? this.#bytes.length : end);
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
