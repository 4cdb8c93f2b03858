/** Splits a stream of AMQP 0-9-1 into frames (section 4.2 of the protocol). */

/** Type, channel, and size come before the payload. */
const HEAD_BYTES = 7;
const END_BYTES = 1;
const END = 0xce;
/** A client begins with the name and the version of the protocol, which is not a frame. */
const GREETING = Buffer.from("AMQP");
const GREETING_BYTES = 8;

export const FRAME = { method: 1, header: 2, body: 3 } as const;

export interface Frame {
  readonly type: number;
  readonly channel: number;
  readonly payload: Buffer;
  /** The whole frame, to be passed on. */
  readonly bytes: Buffer;
}

export class FrameSplitter {
  #rest: Buffer = Buffer.alloc(0);

  /** The frames that are complete with these bytes. */
  *add(chunk: Buffer): Iterable<Frame> {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    for (;;) {
      const length = this.#nextLength();
      if (length === null || this.#rest.length < length) return;
      const bytes = this.#rest.subarray(0, length);
      this.#rest = this.#rest.subarray(length);
      yield frameOf(bytes);
    }
  }

  #nextLength(): number | null {
    if (this.#rest.length < HEAD_BYTES) return null;
    if (this.#rest.subarray(0, GREETING.length).equals(GREETING)) return GREETING_BYTES;
    return HEAD_BYTES + this.#rest.readUInt32BE(3) + END_BYTES;
  }
}

/** A frame with a method, as it is sent. */
export function methodFrame(channel: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt8(FRAME.method, 0);
  head.writeUInt16BE(channel, 1);
  head.writeUInt32BE(payload.length, 3);
  return Buffer.concat([head, payload, Buffer.of(END)]);
}

function frameOf(bytes: Buffer): Frame {
  // The first letter of the greeting is not a frame type.
  return {
    type: bytes.readUInt8(0),
    channel: bytes.readUInt16BE(1),
    payload: bytes.subarray(HEAD_BYTES, bytes.length - END_BYTES),
    bytes,
  };
}
