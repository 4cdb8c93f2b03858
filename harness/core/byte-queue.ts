/**
 * Buffers the bytes of a stream until a whole message has arrived. A long message is copied once, however many chunks
 * it has.
 */
export class ByteQueue {
  #chunks: Buffer[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(bytes: Buffer): void {
    this.#chunks.push(bytes);
    this.#length += bytes.length;
  }

  /** Returns at least the first `count` bytes without removing them, or null if they have not arrived yet. */
  peek(count: number): Buffer | null {
    if (this.#length < count) return null;
    if ((this.#chunks[0]?.length ?? 0) < count) this.#chunks = [Buffer.concat(this.#chunks)];
    return this.#chunks[0] ?? null;
  }

  /** Removes and returns the first `count` bytes. Returns null if they have not arrived yet. */
  take(count: number): Buffer | null {
    const first = this.peek(count);
    if (first === null) return null;
    this.#length -= count;
    if (first.length === count) return this.#chunks.shift() ?? null;
    this.#chunks[0] = first.subarray(count);
    return first.subarray(0, count);
  }
}
