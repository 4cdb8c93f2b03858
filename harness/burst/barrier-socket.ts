/**
 * A socket that holds back the end of a request. `node:http` writes the whole request into it. `sendUpTo` sends
 * everything before the barrier, and `release` sends the rest. So Node writes the HTTP, and a release is one write for
 * each connection.
 */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Barrier } from "../model/run/event.ts";

/** The number of bytes before the barrier that are kept to wake the target, one at a time. */
export const WAKE_BYTES = 6;
/** For a large chunk, only this many bytes at each end are copied. The barrier is never in the middle. */
const END_BYTES = 64 * 1024;

export class BarrierSocket extends Duplex {
  readonly #connection: Socket;
  #written: Buffer[] = [];
  /** What is not sent yet. The first `#wakeBytes` of it may go before the release. */
  #rest: Buffer = Buffer.alloc(0);
  #wakeBytes = 0;
  /** The middle of a large body, and how many bytes of the request follow it. */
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
    // After a regular end, a part of the response may still wait to be read.
    connection.on("close", () => {
      if (!this.#isEnded) this.destroy();
    });
  }

  /** Sends the request up to its barrier, except the bytes for `wake`. Resolves when the kernel has taken them. */
  sendUpTo(barrier: Barrier): Promise<void> {
    const request = Buffer.concat(this.#written);
    this.#written = [];
    this.#isAtBarrier = true;
    // After an early release the barrier is open, and the whole request goes out.
    const barrierAt = this.#isOpen ? request.length : positionOf(barrier, request);
    const until = this.#isOpen ? barrierAt : wakeBytesFrom(request, barrierAt);
    this.#rest = request.subarray(until);
    this.#wakeBytes = barrierAt - until;
    if (until === 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#send(request.subarray(0, until), this.#rest.length, (error) => (error ? reject(error) : resolve()));
    });
  }

  /** Sends one more byte before the barrier, as long as there is one. */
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

/** A barrier in the body holds back no byte of the headers, because a target may respond to the headers alone. */
function wakeBytesFrom(request: Buffer, barrierAt: number): number {
  const body = bodyFrom(request);
  return Math.max(0, barrierAt - WAKE_BYTES, body <= barrierAt ? body : 0);
}

function bodyFrom(request: Buffer): number {
  const end = request.indexOf(END_OF_HEADERS);
  return end === -1 ? 0 : end + END_OF_HEADERS.length;
}
