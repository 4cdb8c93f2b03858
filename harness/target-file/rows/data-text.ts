/** The text of a data file, in the encodings that spreadsheets save. */
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { messageOf } from "../../core/fail.ts";

/** All rows stay in memory, in every shard. */
const DATA_BYTES_MAX = 16 * 1024 * 1024;
/** The first bytes of xlsx, ods, and numbers, and those of xls. */
const WORKBOOKS = ["504b0304", "d0cf11e0"];

/** What is wrong with a data file. */
export class DataMistake extends Error {
  /** From 1. Null: it is about the whole file. */
  readonly line: number | null;

  constructor(line: number | null, problem: string) {
    super(problem);
    this.line = line;
  }
}

/** Every line ends with a line feed. Throws a `DataMistake`. */
export function dataTextAt(path: string): string {
  const bytes = bytesAt(path);
  if (WORKBOOKS.includes(bytes.toString("hex", 0, 4)))
    throw new DataMistake(null, "found a workbook, expected text: save the sheet as CSV");
  const text = decoded(bytes);
  if (text.includes("\0")) throw new DataMistake(null, "found bytes that are not text, expected CSV or JSON Lines");
  // Files that were joined have a byte order mark at the start of each part. DOS ends a file with Ctrl-Z.
  return text
    .replace(/\r+\n|\r/g, "\n")
    .replace(/^\uFEFF+/gm, "")
    .replace(/\cZ\s*$/, "");
}

function bytesAt(path: string): Buffer {
  try {
    const facts = statSync(path);
    if (!facts.isFile()) throw new DataMistake(null, "found a device or a folder, expected a CSV or JSON Lines file");
    if (facts.size <= DATA_BYTES_MAX) return readFileSync(path);
    const expected = `at most ${DATA_BYTES_MAX} (16 MiB): keep fewer rows, since a load starts over after the last`;
    throw new DataMistake(null, `found ${facts.size} bytes, expected ${expected}`);
  } catch (error) {
    if (error instanceof DataMistake) throw error;
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const why = isMissing ? "no such file" : `a file that cannot be read (${messageOf(error)})`;
    throw new DataMistake(null, `found ${why}, expected a CSV or JSON Lines file, relative to the target file`);
  }
}

function decoded(bytes: Buffer): string {
  const start = bytes.toString("hex", 0, 2);
  if (start === "fffe" || bytes[1] === 0) return new TextDecoder("utf-16le").decode(bytes);
  if (start === "feff" || bytes[0] === 0) return new TextDecoder("utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    const line = mixedAt(bytes);
    if (line !== null) throw new DataMistake(line, "found bytes that are not UTF-8 like the rest: save the file again");
    // Some releases of Node.js take windows-1252 for Latin-1, which has no euro sign.
    const iconv = createRequire(import.meta.url)("iconv-lite") as typeof import("iconv-lite");
    return iconv.decode(bytes, "windows-1252");
  }
}

/** The first line that is not UTF-8, if another line has characters that only UTF-8 explains. */
function mixedAt(bytes: Buffer): number | null {
  const lines = bytes.toString("utf8").split("\n");
  const isBroken = (line: string): boolean => line.includes("\uFFFD");
  return lines.some((line) => !isBroken(line) && /[^\0-\x7f]/.test(line)) ? lines.findIndex(isBroken) + 1 : null;
}
