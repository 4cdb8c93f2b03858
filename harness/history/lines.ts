/**
 * Reads the lines of a file as ranges of bytes, so that a reader knows each line's offset, and can skip a line without
 * decoding it. Only LF ends a line, because JSON may contain other characters that some readers treat as line breaks.
 */
import { isAscii } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";

/** One line, as a range of the reader's buffer. It is valid only until the next line is read. */
export interface Line {
  readonly bytes: Buffer;
  readonly from: number;
  readonly until: number;
}

/** The read buffer size, chosen to fit into the cache of one CPU core. */
const CHUNK_BYTES = 256 * 1024;
const NEWLINE = 0x0a;

/** `checkLength` receives the length of the unfinished line before each read, and may throw to reject the file. */
export function* linesOf(path: string, checkLength?: (bytes: number) => void): Generator<Line, void> {
  const descriptor = openSync(path, "r");
  try {
    let bytes = Buffer.allocUnsafe(CHUNK_BYTES);
    /** The length of the incomplete line at the start of the buffer. */
    let begun = 0;
    for (;;) {
      checkLength?.(begun);
      if (begun === bytes.length) bytes = Buffer.concat([bytes], 2 * bytes.length);
      const read = readSync(descriptor, bytes, begun, bytes.length - begun, null);
      if (read === 0) break;
      const filled = begun + read;
      const last = bytes.subarray(begun, filled).lastIndexOf(NEWLINE);
      const end = begun + last;
      for (let from = 0; last >= 0 && from <= end; ) {
        const until = bytes.indexOf(NEWLINE, from);
        yield { bytes, from, until };
        from = until + 1;
      }
      begun = last < 0 ? filled : bytes.copy(bytes, 0, end + 1, filled);
    }
    if (begun > 0) yield { bytes, from: 0, until: begun };
  } finally {
    closeSync(descriptor);
  }
}

/** Decodes a line. Almost all lines are ASCII, and take the faster Latin-1 path. */
export function textOf({ bytes, from, until }: Line): string {
  return isAscii(bytes.subarray(from, until))
    ? bytes.toString("latin1", from, until)
    : bytes.toString("utf8", from, until);
}
