/** The text of a data file, in the encodings that spreadsheets save. */

import { readFileSync, statSync } from "node:fs";
import { messageOf } from "../../core/fail.ts";
import { decodedText } from "../text/text-encoding.ts";

/** The size is limited, because every shard keeps all rows in memory. */
const DATA_BYTES_MAX = 16 * 1024 * 1024;
/** The magic bytes of spreadsheet files: first for xlsx, ods, and Apple Numbers, then for xls. */
const WORKBOOKS = ["504b0304", "d0cf11e0"];

/** What is wrong with a data file. */
export class DataMistake extends Error {
  /** The line number from 1, or null if the mistake concerns the whole file. */
  readonly line: number | null;

  constructor(line: number | null, problem: string) {
    super(problem);
    this.line = line;
  }
}

/** Reads the file and converts all line endings to line feeds. Throws a `DataMistake`. */
export function dataTextAt(path: string): string {
  const bytes = bytesAt(path);
  if (WORKBOOKS.includes(bytes.toString("hex", 0, 4)))
    throw new DataMistake(null, "found a workbook, expected text: save the sheet as CSV");
  const text = decodedText(bytes);
  if (text === null) throw new DataMistake(null, "found bytes that are not text, expected CSV or JSON Lines");
  if (typeof text !== "string")
    throw new DataMistake(text.mixedAt, "found bytes that are not UTF-8 like the rest: save the file again");
  // Remove byte order marks, which concatenated files have before each part, and the Ctrl-Z with which DOS ends a file.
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
