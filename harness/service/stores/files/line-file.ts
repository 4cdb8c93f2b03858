/** A file to which many operations add lines, such as a log or a ledger. Only what was added is read. */
import { lineEntries, numberEntry, textEntries } from "./entries.ts";
import { bytesOf, type FileReader, isBinary, type OpenFile, READ_BYTES_MAX } from "./file-reader.ts";
import { type EntryChange, KnownEntries } from "./known-entries.ts";

/** If this many bytes before the offset are unchanged, the file was only appended to. */
const ANCHOR_BYTES = 256;
/** Above this many lines, only appends to the file can be tracked. */
const KNOWN_LINES_MAX = 10_000;
const NEWLINE = 10;

export class LineFile implements FileReader {
  /** The byte offset after the last complete line. */
  #offset: number;
  #anchor = Buffer.alloc(0);
  readonly #lines = new KnownEntries();
  /** The entries of the unfinished text after the last complete line. */
  readonly #rest = new KnownEntries();
  #hasForgotten = false;

  /** `offset` is the file's size before the watch began. */
  constructor(offset = 0) {
    this.#offset = offset;
  }

  read(file: OpenFile): readonly EntryChange[] | string {
    const from = this.#offset - this.#anchor.length;
    const bytes = bytesOf(file, from);
    const counter = file.size < ANCHOR_BYTES ? numberEntry(bytesOf(file).toString()) : null;
    if (counter !== null) return this.#rest.replaceBy([counter]);
    if (file.size === 0) return [];
    if (isBinary(bytes)) return "the content is no text";
    const hasGrown = file.size >= this.#offset && bytes.subarray(0, this.#anchor.length).equals(this.#anchor);
    if (file.size - (hasGrown ? from : 0) > READ_BYTES_MAX) return "it changes by too much at once";
    if (!hasGrown) return this.#readAgain(bytesOf(file));
    const end = Math.max(this.#anchor.length, bytes.lastIndexOf(NEWLINE) + 1);
    const added = this.#lines.add(lineEntries(bytes.toString("utf8", this.#anchor.length, end)));
    if (this.#lines.size > KNOWN_LINES_MAX) {
      this.#lines.forget();
      this.#hasForgotten = true;
    }
    return [...this.#moveTo(bytes, from, end), ...added];
  }

  /** Removing the file deletes no entries, because it may be a log rotation. */
  remove(): readonly EntryChange[] {
    return [];
  }

  #readAgain(bytes: Buffer): readonly EntryChange[] | string {
    if (this.#hasForgotten) return `it was replaced when it had more than ${KNOWN_LINES_MAX} lines`;
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    const lines = lineEntries(bytes.toString("utf8", 0, end));
    const kept = lines.filter((line) => this.#lines.has(line)).length;
    // The service is rewriting the file and has not finished.
    if (bytes.length < this.#offset && kept === lines.length) return [];
    const isRotated = kept === 0 && this.#lines.size > 1;
    if (isRotated) this.#lines.forget();
    return [...this.#moveTo(bytes, 0, end), ...this.#lines.replaceBy(lines)];
  }

  #moveTo(bytes: Buffer, from: number, end: number): readonly EntryChange[] {
    this.#offset = from + end;
    this.#anchor = Buffer.from(bytes.subarray(Math.max(0, end - ANCHOR_BYTES), end));
    return this.#rest.replaceBy(end === bytes.length ? [] : textEntries(bytes.toString("utf8", end)));
  }
}
