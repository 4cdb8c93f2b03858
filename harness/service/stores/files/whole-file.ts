/** A file that is read whole after each change: one with an id in its name, or a JSON document. */

import { documentOf } from "../changes/cell-values.ts";
import { TEXT_COLUMN } from "../changes/change-log.ts";
import { ANY_MARKER } from "../changes/operation-names.ts";
import { binaryEntries, documentEntry, type Entry, listEntries, textEntries } from "./entries.ts";
import { bytesOf, type FileReader, isBinary, type OpenFile } from "./file-reader.ts";
import { type EntryChange, KnownEntries } from "./known-entries.ts";

/** The largest text that `documentOf` parses. */
const BYTES_MAX = 1_000_000;
/** A file that gains more entries than this at once, such as an export, counts as a single entry. */
const NEW_ENTRIES_MAX = 200;
const HEAD_BYTES = 4_000;

interface WholeFileOptions {
  /** The file has a fixed name, so its lists hold the entries of many operations. */
  readonly isDatabase: boolean;
  readonly isJson: boolean;
  /** True if another test environment may write a different file to the same path. */
  readonly mayBeOverwritten: boolean;
}

export class WholeFile implements FileReader {
  readonly #options: WholeFileOptions;
  readonly #known = new KnownEntries();
  /** The file's size when it was last a complete JSON document, or 0. */
  #documentBytes = 0;

  constructor(options: WholeFileOptions) {
    this.#options = options;
  }

  read(file: OpenFile): readonly EntryChange[] | string {
    const { isDatabase } = this.#options;
    if (file.size > BYTES_MAX) {
      if (isDatabase || this.#known.size > NEW_ENTRIES_MAX) return "it is larger than 1 MB";
      return this.#known.replaceBy([largeEntry(bytesOf(file, 0, HEAD_BYTES))]);
    }
    const bytes = bytesOf(file);
    const entries = this.#entriesOf(bytes);
    if (entries === null) return [];
    const isLarge = !isDatabase && entries.length > this.#known.size + NEW_ENTRIES_MAX;
    return this.#known.replaceBy(isLarge ? [largeEntry(bytes)] : entries);
  }

  /** Removing a database file deletes no entries, because a service may delete and then rewrite it. */
  remove(): readonly EntryChange[] {
    return this.#options.isDatabase ? [] : this.#known.replaceBy([]);
  }

  /** Returns null if the service is rewriting the file and has not finished. */
  #entriesOf(bytes: Buffer): readonly Entry[] | null {
    const { isDatabase, isJson, mayBeOverwritten } = this.#options;
    if (bytes.length === 0 && (this.#known.size > 0 || isDatabase)) return null;
    if (isBinary(bytes)) return binaryEntries(bytes);
    const text = bytes.toString();
    const isOneLine = text.indexOf("\n") === text.length - 1;
    const document = isJson || !isOneLine ? documentOf(text) : undefined;
    if (document === undefined) {
      const wasWhole = documentOf(bytes.toString("utf8", 0, this.#documentBytes)) !== undefined;
      return this.#documentBytes > 0 && !wasWhole ? null : textEntries(text);
    }
    this.#documentBytes = bytes.length;
    if (isDatabase) return listEntries(document);
    return [documentEntry(document, mayBeOverwritten ? text.match(ANY_MARKER)?.[0] : undefined)];
  }
}

function largeEntry(bytes: Buffer): Entry {
  return { key: "large", values: isBinary(bytes) ? {} : { [TEXT_COLUMN]: bytes.toString("utf8", 0, HEAD_BYTES) } };
}
