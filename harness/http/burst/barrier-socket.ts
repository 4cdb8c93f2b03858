/**
 * A socket that holds back the end of a request, from a position called the barrier. `node:http` writes the whole
 * request into it. `sendUpTo` sends the bytes before the barrier, and `release` sends the rest in a single write.
 */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Barrier } from "../../model/run/event.ts";

/**
 * The number of extra bytes to hold back. They are sent one at a time before the release, so that the target is not
 * idle when it comes.
 */
export const WAKE_BYTES = 6;
/** For a large chunk, only this many bytes at each end are copied. The barrier is never in the middle. */
const END_BYTES = 64 * 1024;

export class BarrierSocket extends Duplex {
  readonly #connection: Socket;
  #written: Buffer[] = [];
  /** The unsent bytes of the request. `wake` may send the first `#wakeBytes` of them before the release. */
  #rest: Buffer = Buffer.alloc(0);
  #wakeBytes = 0;
  /** The middle of a large body, stored separately to avoid a copy. `after` counts the request bytes that follow it. */
  #bulk: { readonly bytes: Buffer; after: number } | undefined;
  #isAtBarrier = false;
  #isOpen = false;
  #isEnded = false;

  constructor(connection: Socket) {
    super({ allowHalfOpen: true });
    this.#connection = connection;
    connection.on("data", (chunk: Buffer) => {
      if (!this.push(chunk)) connection.pause();
    });
    connection.on("end", () => {
      this.#isEnded = true;
      this.push(null);
    });
    connection.on("error", (error) => this.destroy(error));
    // Do not destroy the stream after a normal end, because part of the response may still be unread.
    connection.on("close", () => {
      if (!this.#isEnded) this.destroy();
    });
  }

  /** Sends the request up to its barrier, except the bytes for `wake`. Resolves when the kernel has taken them. */
  sendUpTo(barrier: Barrier): Promise<void> {
    const request = Buffer.concat(this.#written);
    this.#written = [];
    this.#isAtBarrier = true;
    // If `release` was already called, send the whole request.
    const barrierAt = this.#isOpen ? request.length : positionOf(barrier, request);
    const until = this.#isOpen ? barrierAt : wakeBytesFrom(request, barrierAt);
    this.#rest = request.subarray(until);
    this.#wakeBytes = barrierAt - until;
    if (until === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#send(request.subarray(0, until), this.#rest.length, (error) => (error ? reject(error) : resolve()));
    });
  }

  /** Sends one of the bytes left before the barrier, to keep the target active. */
  wake(): void {
    if (this.#isOpen || this.#wakeBytes === 0) return;
    this.#connection.write(this.#rest.subarray(0, 1));
    this.#rest = this.#rest.subarray(1);
    this.#wakeBytes -= 1;
  }

  /** Sends the rest of the request. Everything that is written later passes through. */
  release(): void {
    this.#isOpen = true;
    if (this.#isAtBarrier) this.#send(this.#rest, 0);
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, callback: (error?: Error | null) => void): void {
    if (this.#isOpen && this.#isAtBarrier) {
      this.#connection.write(chunk, callback);
      return;
    }
    if (this.#bulk !== undefined) this.#bulk.after += chunk.length;
    if (this.#bulk === undefined && chunk.length > 2 * END_BYTES) {
      this.#bulk = { bytes: chunk.subarray(END_BYTES, -END_BYTES), after: END_BYTES };
      this.#written.push(chunk.subarray(0, END_BYTES), chunk.subarray(-END_BYTES));
    } else this.#written.push(chunk);
    callback();
  }

  /**
   * Sends `bytes`, and inserts `#bulk` if it belongs inside them. `after` is the number of request bytes that follow.
   */
  #send(bytes: Buffer, after: number, callback?: (error?: Error | null) => void): void {
    const at = bytes.length + after - (this.#bulk?.after ?? 0);
    const hasBulk = this.#bulk !== undefined && at > 0 && at <= bytes.length;
    if (hasBulk) for (const piece of [bytes.subarray(0, at), this.#bulk?.bytes ?? ""]) this.#connection.write(piece);
    this.#connection.write(hasBulk ? bytes.subarray(at) : bytes, callback);
  }

  override _read(): void {
    this.#connection.resume();
  }

  override _final(callback: (error?: Error | null) => void): void {
    callback();
  }

  override _destroy(error: Error | null, callback: (error: Error | null) => void): void {
    this.#connection.destroy();
    callback(error);
  }
}

const END_OF_HEADERS = "\r\n\r\n";

/** The offset of the first byte that the barrier holds back. */
function positionOf(barrier: Barrier, request: Buffer): number {
  switch (barrier) {
    case "last-header-byte":
      return Math.max(0, bodyFrom(request) - 1);
    case "none":
      return 0;
    default:
      return Math.max(0, request.length - 1);
  }
}

/**
 * The offset of the first byte reserved for `wake`. If the barrier is in the body, no header byte is reserved, because
 * a target may respond to the headers alone.
 */
function wakeBytesFrom(request: Buffer, barrierAt: number): number {
  const body = bodyFrom(request);
  return Math.max(0, barrierAt - WAKE_BYTES, body <= barrierAt ? body : 0);
}

function bodyFrom(request: Buffer): number {
  const end = request.indexOf(END_OF_HEADERS);
  return end === -1 ? 0 : end + END_OF_HEADERS.length;
}
