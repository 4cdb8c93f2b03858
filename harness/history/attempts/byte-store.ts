/**
 * Stores texts consecutively in one buffer outside the heap, so the garbage collector does not scan them. A long
 * history has hundreds of thousands of requests and responses.
 */
const BYTES_AT_FIRST = 1024;
/** The maximum number of UTF-8 bytes per UTF-16 code unit. */
const UNIT_BYTES_MAX = 3;

export class ByteStore {
  #bytes = Buffer.alloc(0);
  #length = 0;

  /** The byte offset at which the next text will be stored. */
  get end(): number {
    return this.#length;
  }

  add(text: string): void {
    this.#reserve(UNIT_BYTES_MAX * text.length);
    this.#length += this.#bytes.write(text, this.#length);
  }

  addBytes(bytes: Buffer, from: number, until: number): void {
    this.#reserve(until - from);
    this.#length += bytes.copy(this.#bytes, this.#length, from, until);
  }

  /** Truncates the store to `end` bytes. */
  cut(end: number): void {
    this.#length = end;
  }

  /** Frees unused capacity. */
  trim(): void {
    this.#resize(this.#length);
  }

  text(from: number, until: number): string {
    return this.#bytes.toString("utf8", from, until);
  }

  /** Whether the stored range equals the bytes of `other` that start at `otherFrom`. */
  isSame(from: number, until: number, other: Buffer, otherFrom: number): boolean {
    return this.#bytes.compare(other, otherFrom, otherFrom + until - from, from, until) === 0;
  }

  /** Whether the stored range equals the stored bytes that start at `otherFrom`. */
  isRepeated(from: number, until: number, otherFrom: number): boolean {
    return this.isSame(from, until, this.#bytes, otherFrom);
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed > this.#bytes.length) this.#resize(Math.max(needed, 2 * this.#length, BYTES_AT_FIRST));
  }

  #resize(length: number): void {
    const bytes = Buffer.allocUnsafeSlow(length);
    this.#bytes.copy(bytes, 0, 0, this.#length);
    this.#bytes = bytes;
  }
}
