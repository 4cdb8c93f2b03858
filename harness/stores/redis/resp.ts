/**
 * Splits a stream of Redis's protocol (RESP 2 and 3) into whole values, however the network cut the bytes. A command is
 * an array of texts, or one line.
 */

const NEWLINE = "\r\n";

export class RespReader {
  #chunks: Buffer[] = [];
  #size = 0;
  /** Fewer bytes than this cannot complete the next value. */
  #least = 1;

  /** Gives every value that these bytes complete, each as it was sent. */
  *read(bytes: Buffer): Generator<Buffer> {
    this.#chunks.push(bytes);
    this.#size += bytes.length;
    if (this.#size < this.#least) return;
    let rest: Buffer = Buffer.concat(this.#chunks);
    while (rest.length > 0) {
      const { end, least } = ending(rest, 0);
      if (end === null) {
        this.#least = least;
        break;
      }
      yield rest.subarray(0, end);
      rest = rest.subarray(end);
      this.#least = 1;
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#size = rest.length;
  }
}

interface Ending {
  /** The offset after the last byte of the value. Null: bytes are missing. */
  readonly end: number | null;
  /** How long the stream must be at least to hold the whole value. */
  readonly least: number;
}

function ending(bytes: Buffer, from: number): Ending {
  const line = bytes.indexOf(NEWLINE, from);
  if (line < 0) return { end: null, least: bytes.length + 1 };
  const type = String.fromCharCode(bytes[from] ?? 0);
  const afterLine = line + NEWLINE.length;
  const count = Number(bytes.toString("latin1", from + 1, line));
  if ("$=!".includes(type)) {
    const end = count < 0 ? afterLine : afterLine + count + NEWLINE.length;
    return end > bytes.length ? { end: null, least: end } : { end, least: 0 };
  }
  const parts = "*~>".includes(type) ? count : type === "%" ? 2 * count : type === "|" ? 2 * count + 1 : 0;
  let end = afterLine;
  for (let part = 0; part < parts; part += 1) {
    const inner = end < bytes.length ? ending(bytes, end) : { end: null, least: end + 1 };
    if (inner.end === null) return inner;
    end = inner.end;
  }
  return { end, least: 0 };
}

/** The words of a command. */
export function wordsOf(command: Buffer): readonly string[] {
  if (command[0] !== "*".charCodeAt(0)) return command.toString("utf8").trim().split(/\s+/);
  const words: string[] = [];
  for (let at = command.indexOf(NEWLINE) + 2; at < command.length; ) {
    const line = command.indexOf(NEWLINE, at);
    const length = Number(command.toString("latin1", at + 1, line));
    words.push(command.toString("utf8", line + 2, line + 2 + length));
    at = line + 2 + length + 2;
  }
  return words;
}

const SHOWN_CHARACTERS = 40;

/** A reply in a few words: `OK`, `null`, `1`, or the error. */
export function replyText(reply: Buffer): string {
  const type = String.fromCharCode(reply[0] ?? 0);
  const line = reply.indexOf(NEWLINE);
  const first = reply.toString("utf8", 1, line < 0 ? reply.length : line);
  if (type === "-" || type === "!") return `error ${first}`;
  if (type === "_" || first === "-1") return "null";
  if (type === "$" || type === "=") return shortened(reply.toString("utf8", line + 2, reply.length - 2));
  if ("*~%>".includes(type)) return first === "0" ? "empty" : `${first} values`;
  return first;
}

function shortened(text: string): string {
  return text.length <= SHOWN_CHARACTERS ? text : `${text.slice(0, SHOWN_CHARACTERS)}…`;
}
