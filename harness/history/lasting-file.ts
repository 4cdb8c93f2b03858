/**
 * A file that is written asynchronously. If the process exits first, as after a crash, an exit handler writes the
 * remaining bytes.
 */
import { once } from "node:events";
import { createWriteStream, openSync, type WriteStream, writeSync } from "node:fs";

const open = new Set<LastingFile>();
process.on("exit", () => {
  for (const file of open) file.writeRest();
});

export class LastingFile implements AsyncDisposable {
  /** Why the file cannot be written. */
  failure: Error | null = null;
  readonly #descriptor: number = -1;
  readonly #stream: WriteStream | undefined;
  readonly #beforeExit: () => void;
  /** The buffers whose writes are still pending, in order. They start at the offset `#writtenBytes`. */
  readonly #unconfirmed: Buffer[] = [];
  #writtenBytes = 0;

  /** `beforeExit` runs when the process exits, and is the caller's last chance to call `write`. */
  constructor(path: string, beforeExit: () => void) {
    this.#beforeExit = beforeExit;
    try {
      this.#descriptor = openSync(path, "w");
    } catch (error) {
      this.failure = error as Error;
      return;
    }
    this.#stream = createWriteStream(path, { fd: this.#descriptor, highWaterMark: 1024 * 1024 })
      .on("error", (error) => {
        this.failure = error;
      })
      .on("close", () => open.delete(this));
    open.add(this);
  }

  write(bytes: Buffer): void {
    if (this.#stream?.writable !== true) return;
    this.#unconfirmed.push(bytes);
    this.#stream.write(bytes, () => {
      this.#writtenBytes += this.#unconfirmed.shift()?.length ?? 0;
    });
  }

  /** Resolves when the file has all bytes so far, or when it cannot be written. */
  async written(): Promise<void> {
    const stream = this.#stream;
    if (stream?.writable) await new Promise((resolve) => stream.write("", resolve));
  }

  /**
   * Writes all pending bytes synchronously. A write still in progress does no harm, because it puts the same bytes at
   * the same offset.
   */
  writeRest(): void {
    this.#beforeExit();
    if (this.#stream?.destroyed) return;
    const rest = Buffer.concat(this.#unconfirmed);
    try {
      writeSync(this.#descriptor, rest, 0, rest.length, this.#writtenBytes);
    } catch {
      // Ignores the error, because the process is already exiting and has reported why.
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#stream === undefined || this.#stream.destroyed) return;
    await once(this.#stream.end(), "close").catch(() => undefined);
  }
}
