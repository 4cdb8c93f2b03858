/**
 * Stores each distinct value once, as JSON in one buffer outside the heap, so the garbage collector does not scan it. A
 * long history has hundreds of thousands of requests and responses.
 */
import { crc32 } from "node:zlib";

const BYTES_AT_FIRST = 1024;
/** The maximum number of UTF-8 bytes per UTF-16 code unit. */
const UNIT_BYTES_MAX = 3;

export class JsonStore<Value> {
  #bytes = Buffer.alloc(0);
  /** The end offset of each value, which is also the start of the next. */
  readonly #ends: number[] = [];
  readonly #byChecksum = new Map<number, number[]>();

  /** Returns the index of the value, and adds the value if it is new. */
  indexOf(value: Value): number {
    const json = JSON.stringify(value);
    const from = this.#ends.at(-1) ?? 0;
    const needed = from + UNIT_BYTES_MAX * json.length;
    if (needed > this.#bytes.length) this.#resize(Math.max(needed, 2 * from, BYTES_AT_FIRST));
    const added = this.#bytes.subarray(from, from + this.#bytes.write(json, from));
    const checksum = crc32(added);
    const alike = this.#byChecksum.get(checksum) ?? [];
    const known = alike.find((index) => this.#bytesAt(index).equals(added));
    if (known !== undefined) return known;
    const index = this.#ends.push(from + added.length) - 1;
    this.#byChecksum.set(checksum, alike.concat(index));
    return index;
  }

  at(index: number): Value {
    return JSON.parse(this.#bytesAt(index).toString());
  }

  /** All values, by index. */
  all(): readonly Value[] {
    return this.#ends.map((_, index) => this.at(index));
  }

  /** Frees the index and the unused capacity. Values that are added later are stored again. */
  close(): void {
    this.#byChecksum.clear();
    this.#resize(this.#ends.at(-1) ?? 0);
  }

  #bytesAt(index: number): Buffer {
    return this.#bytes.subarray(this.#ends[index - 1] ?? 0, this.#ends[index]);
  }

  #resize(length: number): void {
    const bytes = Buffer.allocUnsafeSlow(length);
    this.#bytes.copy(bytes, 0, 0, this.#ends.at(-1) ?? 0);
    this.#bytes = bytes;
  }
}
