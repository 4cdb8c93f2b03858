/** A cursor that matches expected bytes on a line without allocating strings. */
import type { Line } from "../lines.ts";
import type { ByteStore } from "./byte-store.ts";

const [ZERO, NINE, QUOTE, BACKSLASH] = [0x30, 0x39, 0x22, 0x5c];
/** A JavaScript number represents every integer with this many digits exactly. */
const DIGITS_MAX = 15;
/** A lookup table with 1 for each ASCII byte that JSON writes unescaped. */
const IS_PLAIN = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 0x20 && byte < 0x7f && byte !== QUOTE && byte !== BACKSLASH ? 1 : 0,
);

export class LineCursor {
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  until = 0;

  /** Moves to the beginning of a line. */
  place({ bytes, from, until }: Line): void {
    this.bytes = bytes;
    this.at = from;
    this.until = until;
  }

  /** Skips the expected bytes. Returns false, without moving, if they do not match. */
  skip(expected: Uint8Array): boolean {
    const { bytes, at } = this;
    const { length } = expected;
    if (at + length > this.until) return false;
    for (let index = 0; index < length; index += 1) if (bytes[at + index] !== expected[index]) return false;
    this.at = at + length;
    return true;
  }

  /** Like `skip`, but takes the expected bytes from a store. */
  skipStored(store: ByteStore, from: number, until: number): boolean {
    const end = this.at + until - from;
    if (end > this.until || !store.isSame(from, until, this.bytes, this.at)) return false;
    this.at = end;
    return true;
  }

  /** Reads an integer as `JSON.stringify` writes it. Returns -1 if there is none at the cursor. */
  integer(): number {
    const { bytes, at: from } = this;
    const last = Math.min(this.until, from + DIGITS_MAX);
    let at = from;
    let value = 0;
    for (; at < last; at += 1) {
      const byte = bytes[at] ?? 0;
      if (byte < ZERO || byte > NINE) break;
      value = 10 * value + byte - ZERO;
    }
    if (at === from || (bytes[from] === ZERO && at > from + 1)) return -1;
    this.at = at;
    return value;
  }

  /** Moves to the closing quote of a string. Returns false if the string is not plain ASCII. */
  toQuote(): boolean {
    const { bytes, until } = this;
    let { at } = this;
    while (at < until && IS_PLAIN[bytes[at] ?? 0] === 1) at += 1;
    this.at = at;
    return at < until && bytes[at] === QUOTE;
  }
}

/** Whether `text` is an ASCII string that JSON writes unescaped. In an edited history, it may not even be a string. */
export function isPlain(text: unknown): boolean {
  if (typeof text !== "string") return false;
  for (let index = 0; index < text.length; index += 1) if (IS_PLAIN[text.charCodeAt(index)] !== 1) return false;
  return true;
}
