/** Splits a stream of AMQP 0-9-1 into frames (section 4.2 of the protocol). */
import { ByteQueue } from "../../core/byte-queue.ts";

/** The size of a frame header, which holds the type, the channel, and the payload size. */
const HEAD_BYTES = 7;
const END_BYTES = 1;
const END = 0xce;
/** A client begins with the name and the version of the protocol, which is not a frame. */
const GREETING = Buffer.from("AMQP");
const GREETING_BYTES = 8;

export const FRAME = { method: 1, header: 2, body: 3, heartbeat: 8 } as const;
const TYPES: readonly number[] = Object.values(FRAME);

export interface Frame {
  readonly type: number;
  readonly channel: number;
  readonly payload: Buffer;
  /** The whole frame, to be passed on. */
  readonly bytes: Buffer;
}

export class FrameSplitter {
  readonly #waiting = new ByteQueue();

  /** Adds bytes, and yields the frames that are now complete. */
  *add(chunk: Buffer): Iterable<Frame> {
    this.#waiting.push(chunk);
    for (;;) {
      const head = this.#waiting.peek(HEAD_BYTES);
      const bytes = head && this.#waiting.take(lengthOf(head));
      if (bytes === null) return;
      yield frameOf(bytes);
    }
  }
}

function lengthOf(head: Buffer): number {
  if (head.subarray(0, GREETING.length).equals(GREETING)) return GREETING_BYTES;
  if (!TYPES.includes(head.readUInt8(0))) throw new RangeError("it is not a frame of AMQP 0-9-1");
  return HEAD_BYTES + head.readUInt32BE(3) + END_BYTES;
}

/** Encodes a method frame. */
export function methodFrame(channel: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt8(FRAME.method, 0);
  head.writeUInt16BE(channel, 1);
  head.writeUInt32BE(payload.length, 3);
  return Buffer.concat([head, payload, Buffer.of(END)]);
}

function frameOf(bytes: Buffer): Frame {
  // The protocol header also passes through here. Its first byte matches no frame type, so readers ignore it.
  return {
    type: bytes.readUInt8(0),
    channel: bytes.readUInt16BE(1),
    payload: bytes.subarray(HEAD_BYTES, bytes.length - END_BYTES),
    bytes,
  };
}
