/** Writes the history of a run while it happens: one line of JSON for each event. */
import { Failure } from "../core/fail.ts";
import type { Event } from "../model/run/event.ts";
import { LastingFile } from "./lasting-file.ts";

/**
 * Events are batched for this long, because each write wakes a thread that competes with the target for CPU. A killed
 * run loses the last batch.
 */
const WRITE_WITHIN_MS = 100;
const WRITE_BYTES = 512 * 1024;
/** The maximum number of UTF-8 bytes per UTF-16 code unit. */
const UNIT_BYTES_MAX = 3;
const NEWLINE = 0x0a;
/** The buffers of closed journals. A load opens ten journals a second, and V8 frees such buffers late. */
const spareBuffers: Buffer[] = [];

export class Journal implements AsyncDisposable {
  readonly #file: LastingFile;
  readonly path: string;
  /** Lines that are not written yet. They are buffered as bytes, because the garbage collector would copy strings. */
  #waiting = spareBuffers.pop() ?? Buffer.allocUnsafeSlow(WRITE_BYTES);
  #waitingBytes = 0;
  readonly #listeners = new Set<(event: Event) => void>();

  /** `onEvent` is called synchronously for each `record`. A worker passes a `file` to write in place of `path`. */
  constructor(path: string, onEvent?: (event: Event) => void, file = path) {
    if (onEvent !== undefined) this.listen(onEvent);
    this.path = path;
    this.#file = new LastingFile(file, () => this.#flush());
  }

  get isWritable(): boolean {
    return this.#file.failure === null;
  }

  /** Throws if an earlier event could not be written, because a run without its history proves nothing. */
  record(event: Event): void {
    this.recordText(JSON.stringify(event));
    this.announce(event);
  }

  /** Notifies the listeners without writing the event, for events that are stored in another form. */
  announce(event: Event): void {
    for (const listener of this.#listeners) listener(event);
  }

  /** Calls `listener` synchronously for each later event passed to `record`. Returns a function that unsubscribes. */
  listen(listener: (event: Event) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Writes an event that is already serialised as JSON. Listeners are not notified. */
  recordText(line: string): void {
    const { failure } = this.#file;
    if (failure) {
      throw new Failure("not-ready", `the history cannot be written to ${this.path}: ${failure.message}`, {
        cause: failure,
      });
    }
    const bytesMax = UNIT_BYTES_MAX * line.length + 1;
    if (this.#waitingBytes + bytesMax > WRITE_BYTES) this.#flush();
    if (bytesMax > this.#waiting.length) {
      // Write an oversized line directly, such as the ground truth of a long run.
      this.#file.write(Buffer.from(`${line}\n`));
      return;
    }
    if (this.#waitingBytes === 0) setTimeout(() => this.#flush(), WRITE_WITHIN_MS);
    this.#waitingBytes += this.#waiting.write(line, this.#waitingBytes);
    this.#waiting[this.#waitingBytes] = NEWLINE;
    this.#waitingBytes += 1;
  }

  /** Resolves when the file has every event so far, or when it cannot be written. */
  written(): Promise<void> {
    this.#flush();
    return this.#file.written();
  }

  #flush(): void {
    const lines = this.#waiting.subarray(0, this.#waitingBytes);
    this.#waitingBytes = 0;
    if (lines.length > 0) this.#file.write(Buffer.from(lines));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#flush();
    if (this.#waiting.length > 0) spareBuffers.push(this.#waiting);
    this.#waiting = Buffer.alloc(0);
    await this.#file[Symbol.asyncDispose]();
  }
}
