/**
 * A buffer for the canonical JSON of one response: only the kept headers, in a fixed order. Equal responses therefore
 * have equal bytes. It is filled from a response object, or from a history line without parsing.
 */
import { parseJson } from "../../core/json.ts";
import type { Responded } from "../../model/target/operation.ts";
import type { ByteStore } from "./byte-store.ts";
import type { LineCursor } from "./line-cursor.ts";

const BEGIN = Buffer.from('{"kind":"responded","status":');
const HEADERS = Buffer.from(',"headers":{');
const BODY = Buffer.from('},"body":');
/** The braces that close the outcome and the event. */
const ENDS = "}}";
const [QUOTE, COLON, COMMA, CLOSING_BRACE] = [0x22, 0x3a, 0x2c, 0x7d];
const BYTES_AT_FIRST = 1024;
/** The maximum number of UTF-8 bytes per UTF-16 code unit. */
const UNIT_BYTES_MAX = 3;

export class ResponseBytes {
  status = 0;
  /** Holds the response's JSON. For a response read from a history line, it holds only the part before the body. */
  #begin = Buffer.allocUnsafeSlow(BYTES_AT_FIRST);
  #length = 0;
  /** The line that holds the rest of the response, between `#from` and `#until`. */
  #line: Buffer = Buffer.alloc(0);
  #from = 0;
  #until = 0;
  #names: readonly string[] = [];
  #wanted: WantedHeader[] = [];

  take(response: Responded): void {
    const json = JSON.stringify(response);
    this.#clear(UNIT_BYTES_MAX * json.length);
    this.#length = this.#begin.write(json);
    this.status = response.status;
  }

  /** Reads the outcome at the cursor. Returns false unless it is a response in the journal's exact format. */
  takeFromLine(cursor: LineCursor, headers: readonly string[]): boolean {
    const { bytes, at, until } = cursor;
    this.#clear(until - at);
    if (!cursor.skip(BEGIN)) return false;
    this.status = cursor.integer();
    if (this.status < 0) return false;
    this.#copy(bytes, at, cursor.at);
    if (!cursor.skip(HEADERS)) return false;
    this.#want(headers);
    if (!this.#findHeaders(cursor)) return false;
    const headersUntil = cursor.at;
    if (!cursor.skip(BODY)) return false;
    if (until - cursor.at <= ENDS.length) return false;
    if (bytes[until - 1] !== CLOSING_BRACE || bytes[until - 2] !== CLOSING_BRACE) return false;
    this.#copy(HEADERS, 0, HEADERS.length);
    this.#copyHeaders(bytes);
    this.#line = bytes;
    this.#from = headersUntil;
    // Excludes the line's last brace, which closes the event and not the response.
    this.#until = until - 1;
    return true;
  }

  /** Whether this response equals the bytes of `store` between `from` and `until`. */
  isIn(store: ByteStore, from: number, until: number): boolean {
    const bodyFrom = from + this.#length;
    return (
      until - bodyFrom === this.#until - this.#from &&
      store.isSame(from, bodyFrom, this.#begin, 0) &&
      store.isSame(bodyFrom, until, this.#line, this.#from)
    );
  }

  addTo(store: ByteStore): void {
    store.addBytes(this.#begin, 0, this.#length);
    store.addBytes(this.#line, this.#from, this.#until);
  }

  /** Parses the body of a response that was read from a line. Returns undefined if it is not valid JSON. */
  parsedBody(): unknown {
    return parseJson(this.#line.toString("utf8", this.#from + BODY.length, this.#until - 1));
  }

  /** Moves the cursor to the brace after the last header. If a name occurs twice, the last one counts, as in JSON. */
  #findHeaders(cursor: LineCursor): boolean {
    const { bytes } = cursor;
    if (bytes[cursor.at] === CLOSING_BRACE) return true;
    for (;;) {
      const nameFrom = cursor.at;
      if (bytes[nameFrom] !== QUOTE) return false;
      cursor.at += 1;
      if (!cursor.toQuote() || bytes[cursor.at + 1] !== COLON || bytes[cursor.at + 2] !== QUOTE) return false;
      const valueFrom = cursor.at + 3;
      cursor.at = valueFrom;
      if (!cursor.toQuote()) return false;
      cursor.at += 1;
      this.#note(bytes, nameFrom, valueFrom, cursor.at);
      if (bytes[cursor.at] !== COMMA) return true;
      cursor.at += 1;
    }
  }

  /** Records the position of a header's value, if the header is one to keep. */
  #note(bytes: Buffer, nameFrom: number, valueFrom: number, until: number): void {
    for (const header of this.#wanted) {
      const { begin } = header;
      if (begin.length !== valueFrom - nameFrom) continue;
      let index = 1;
      while (index < begin.length && begin[index] === bytes[nameFrom + index]) index += 1;
      if (index < begin.length) continue;
      header.from = valueFrom;
      header.until = until;
      return;
    }
  }

  #want(names: readonly string[]): void {
    if (names !== this.#names) {
      this.#names = names;
      this.#wanted = names.map((name) => ({ begin: Buffer.from(`${JSON.stringify(name)}:"`), from: 0, until: 0 }));
    }
    for (const header of this.#wanted) header.until = 0;
  }

  #copyHeaders(bytes: Buffer): void {
    let isFirst = true;
    for (const { begin, from, until } of this.#wanted) {
      if (until === 0) continue;
      if (!isFirst) {
        this.#begin[this.#length] = COMMA;
        this.#length += 1;
      }
      isFirst = false;
      this.#copy(begin, 0, begin.length);
      this.#copy(bytes, from, until);
    }
  }

  /** For a few bytes this loop is faster than `Buffer.copy`. */
  #copy(bytes: Buffer, from: number, until: number): void {
    const [own, length] = [this.#begin, this.#length];
    for (let at = from; at < until; at += 1) own[length + at - from] = bytes[at] ?? 0;
    this.#length = length + until - from;
  }

  #clear(bytes: number): void {
    this.#length = 0;
    this.#from = this.#until;
    if (this.#begin.length < bytes) this.#begin = Buffer.allocUnsafeSlow(2 * bytes);
  }
}

interface WantedHeader {
  /** The bytes that start this header in JSON, such as `"location":"`. */
  readonly begin: Buffer;
  /** The offset of the value. The range up to `until` includes the closing quote. */
  from: number;
  /** The end offset, or 0 if the response does not have this header. */
  until: number;
}
