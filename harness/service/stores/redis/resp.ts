/**
 * Splits a stream of Redis's protocol (RESP 2 and 3) into whole values, however the network cut the bytes. A command is
 * an array of texts, or one line.
 */
import { ByteQueue } from "../../../core/byte-queue.ts";
import { truncated } from "../../../core/truncated.ts";
import { readText } from "../../store-proxy/unreadable.ts";

const NEWLINE = "\r\n";
/**
 * The length limit for one protocol line. Redis limits inline commands to 64 KiB, and only a script can produce a
 * longer line.
 */
const LINE_BYTES_MAX = 16 * 1024 * 1024;
/** The number of values per element for each aggregate type, by its first character. A map has two. */
const MEMBERS: Readonly<Record<string, number>> = { "*": 1, "~": 1, ">": 1, "%": 2, "|": 2 };

export class RespReader {
  readonly #waiting = new ByteQueue();
  /** The bytes of the current value that were read already. */
  #parts: Buffer[] = [];
  /** The number of values still needed to complete the current one, including itself and all nested values. */
  #missing = 1;
  /** The minimum number of buffered bytes that can complete the next part. */
  #least = 1;

  /** Adds bytes, and yields the raw bytes of each value that is now complete. */
  *read(bytes: Buffer): Generator<Buffer> {
    this.#waiting.push(bytes);
    while (this.#waiting.length >= this.#least) {
      const rest = this.#waiting.peek(this.#waiting.length) ?? bytes;
      const part = this.#waiting.take(this.#advance(rest));
      if (part !== null) this.#parts.push(part);
      if (this.#missing > 0) return;
      this.#missing = 1;
      yield Buffer.concat(this.#parts.splice(0));
    }
  }

  /** Returns how many bytes of the current value were consumed. */
  #advance(bytes: Buffer): number {
    let at = 0;
    this.#least = 1;
    while (this.#missing > 0) {
      const { end, members } = partAt(bytes, at);
      if (end > bytes.length) {
        this.#least = end - at;
        break;
      }
      this.#missing += members - 1;
      at = end;
    }
    return at;
  }
}

/**
 * Finds the end of a line, including the bulk string that it announces. An `end` beyond the buffer gives the minimum
 * length needed.
 */
function partAt(bytes: Buffer, from: number): { readonly end: number; readonly members: number } {
  const line = bytes.indexOf(NEWLINE, from);
  if (line < 0 && bytes.length - from > LINE_BYTES_MAX) throw new RangeError("its line does not end");
  if (line < 0) return { end: bytes.length + 1, members: 0 };
  const type = String.fromCharCode(bytes[from] ?? 0);
  const end = line + NEWLINE.length;
  const isText = "$=!".includes(type);
  if (!isText && MEMBERS[type] === undefined) return { end, members: 0 };
  const digits = bytes.toString("latin1", from + 1, line);
  if (!/^(-1|\d{1,10})$/.test(digits)) throw new RangeError("its length is not a number");
  const count = Number(digits);
  if (count < 0) return { end, members: 0 };
  if (isText) return { end: end + count + NEWLINE.length, members: 0 };
  // Expect one more value after a RESP3 attribute (`|`), because it precedes the value that it describes.
  return { end, members: count * (MEMBERS[type] ?? 0) + (type === "|" ? 1 : 0) };
}

/** Splits a raw command from `RespReader` into its name and arguments. */
export function wordsOf(command: Buffer): readonly string[] {
  if (command[0] !== "*".charCodeAt(0)) return readText(command).trim().split(/\s+/);
  const words: string[] = [];
  for (let at = command.indexOf(NEWLINE) + NEWLINE.length; at < command.length; ) {
    const { end } = partAt(command, at);
    words.push(readText(command.subarray(command.indexOf(NEWLINE, at) + NEWLINE.length, end - NEWLINE.length)));
    at = end;
  }
  return words;
}

export function encoded(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join("")}`;
}

/** The commands that log in as the user of a URL. A URL without a password needs none. */
export function loginOf(url: string): readonly (readonly string[])[] {
  const { username, password } = new URL(url);
  return password === "" ? [] : [["AUTH", ...[username, password].filter(Boolean).map(decodeURIComponent)]];
}

const SHOWN_CHARACTERS = 40;

/** A reply in a few words: `OK`, `null`, `1`, or the error. */
export function replyText(reply: Buffer): string {
  const type = String.fromCharCode(reply[0] ?? 0);
  const line = reply.indexOf(NEWLINE);
  const first = reply.toString("utf8", 1, line < 0 ? reply.length : line);
  if (type === "-" || type === "!") return `error ${first}`;
  if (type === "_" || first === "-1") return "null";
  if (type === "$" || type === "=")
    return truncated(readText(reply.subarray(line + 2, reply.length - 2)), SHOWN_CHARACTERS);
  if ("*~%>".includes(type)) return first === "0" ? "empty" : `${first} values`;
  return first;
}
