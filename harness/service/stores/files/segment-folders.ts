/**
 * Finds folders of segment files, such as a search index, whose files depend on the order of writes and not only on the
 * data. A write there replaces one binary file with its next generation and adds another. Such folders are restored,
 * but not compared.
 */
import { posix } from "node:path";
import type { StoreState, TableState } from "../../../model/run/store-state.ts";
import { isBinary } from "./file-reader.ts";
import { patternOf } from "./path-pattern.ts";
import type { SavedFile } from "./saved-file.ts";

/** The saved files, by relative path. */
type Files = ReadonlyMap<string, SavedFile>;

/**
 * Signatures of PDF, ZIP and Office, gzip, and image files. These are meant for people, so they are always compared.
 */
const DOCUMENT = /^(25504446|504b0304|1f8b|89504e47|ffd8ff|47494638|52494646|.{8}66747970)/;
const NO_ROWS: TableState["rows"] = new Map();

export class SegmentFolders {
  readonly found = new Set<string>();
  readonly #shown = new WeakMap<TableState, TableState>();

  /** Compares two states to find segment folders. Only the service may have written between them. */
  learn(before: Files, now: Files): void {
    const added = patternsOnlyIn(now, before);
    // Also count deleted project files. They are missing from `before`, because unchanged project files are not listed.
    const ofProject = [...now].flatMap(([name, { bytes }]) =>
      bytes === null && !before.has(name) ? patternOf(name) : [],
    );
    for (const replaced of [...patternsOnlyIn(before, now), ...ofProject]) {
      const folder = posix.dirname(replaced);
      const beside = [...added].filter((one) => posix.dirname(one) === folder);
      if (added.has(replaced) && beside.length > 1) this.found.add(folder);
    }
  }

  /** Hides the rows of segment files once their folder is detected, even in earlier checkpoints. */
  shown(tables: StoreState["tables"], files: Files): StoreState["tables"] {
    const all = [...files].flatMap(([name, file]) => file.parts.map(({ table }) => ({ name, file, table })));
    const compared = new Set(all.flatMap(({ file, table }) => (isOpaque(file) || !file.bytes?.length ? [] : table)));
    const names = new Map(all.map(({ table, name }) => [table, name]));
    return new Map(
      [...tables].map(([table, state]) => [
        table,
        compared.has(table) ? state : this.#unlessFound(state, names.get(table) ?? ""),
      ]),
    );
  }

  #unlessFound(table: TableState, name: string): TableState {
    const own = `${posix.dirname(patternOf(name))}/`;
    const isFound = (): boolean => [...this.found].some((folder) => own.startsWith(`${folder}/`));
    const shown = this.#shown.get(table) ?? {
      key: table.key,
      get rows() {
        return isFound() ? NO_ROWS : table.rows;
      },
    };
    this.#shown.set(table, shown);
    return shown;
  }
}

function patternsOnlyIn(files: Files, others: Files): ReadonlySet<string> {
  return new Set([...files].flatMap(([name, file]) => (!others.has(name) && isOpaque(file) ? patternOf(name) : [])));
}

function isOpaque({ bytes, parts }: SavedFile): boolean {
  return bytes !== null && parts.length > 0 && isBinary(bytes) && !DOCUMENT.test(bytes.toString("hex", 0, 8));
}
