/**
 * Texts as bytes, one after the other, outside the heap. The garbage collector never looks at them, and a long history
 * has hundreds of thousands of requests and responses.
 */
const BYTES_AT_FIRST = 1024;
/** In UTF-8, for each unit of a string's length. */
const UNIT_BYTES_MAX = 3;

export class ByteStore {
  #bytes = Buffer.alloc(0);
  #length = 0;

  /** Where the next text will begin. */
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

  /** Removes everything from there on. */
  cut(end: number): void {
    this.#length = end;
  }

  /** Frees the memory that was reserved for more. */
  trim(): void {
    this.#resize(this.#length);
  }

  text(from: number, until: number): string {
    return this.#bytes.toString("utf8", from, until);
  }

  /** Are these bytes the same as those of `other` from `otherFrom` on? */
  isSame(from: number, until: number, other: Buffer, otherFrom: number): boolean {
    return this.#bytes.compare(other, otherFrom, otherFrom + until - from, from, until) === 0;
  }

  /** Are these bytes the same as those that stand here from `otherFrom` on? */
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
