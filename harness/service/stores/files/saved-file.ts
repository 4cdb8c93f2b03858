/** One file in a checkpoint: its bytes, and its content as table rows for comparison. */
import { isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { isMap, parseJson, pointerTo, valueAt } from "../../../core/json.ts";
import { withValue } from "../../../core/payload-text.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { FILE_TABLE } from "../../../model/run/writes.ts";
import { documentOf } from "../changes/cell-values.ts";
import { PATH_COLUMN } from "../changes/change-log.ts";
import type { TablePart } from "../restoring.ts";
import { isCache } from "./data-files.ts";
import { documentEntry, type Entry, lineEntries, listEntries, numberEntry } from "./entries.ts";
import { isBinary } from "./file-reader.ts";
import { hasFixedName, patternOf } from "./path-pattern.ts";

export interface SavedFile {
  /** Null for a project file that the service has deleted. */
  readonly bytes: Buffer | null;
  readonly mode: number;
  readonly parts: readonly FilePart[];
}

interface FilePart extends TablePart {
  /** For each row of a JSON file: the JSON pointer to its values. */
  readonly pointers: readonly (string | undefined)[];
}

/** A file above this size is represented by a single row with its hash. */
const TEXT_BYTES_MAX = 1_000_000;
/** Matches the timestamps that backdating can change. */
const TIMES = /\d{4}-\d\d-\d\d[T ][\d:.]+|\d{10,}(?:\.\d+)?/g;

/** Converts a file's content to table rows. `name` is its relative path. */
export function partsOf(name: string, bytes: Buffer | null): readonly FilePart[] {
  if (isCache(name)) return [];
  const entries: readonly Entry[] =
    bytes === null ? [{ key: "", values: { deleted: "true" } }] : entriesOf(name, bytes);
  return [...grouped(entries, ({ list = "" }: Entry) => list)].map(([list, own]) => {
    const rows = own.map(({ values }): Row => ({ [PATH_COLUMN]: name, ...values }));
    return {
      table: `${FILE_TABLE}${patternOf(name)}${list}`,
      key: keyOf(own),
      rows,
      pointers: own.map(({ pointer }) => pointer),
    };
  });
}

/** The file's bytes with the `edited` rows applied. In JSON any value can change, and in other text only timestamps. */
export function editedBytes({ bytes, parts }: SavedFile, edited: ReadonlyMap<Row, Row>): Buffer | null {
  const cells = parts.flatMap(({ rows, pointers }) =>
    rows.flatMap((row, at) =>
      Object.entries(edited.get(row) ?? {}).flatMap(([column, text]) =>
        text === null || text === row[column] ? [] : { column, text, old: row[column] ?? "", pointer: pointers[at] },
      ),
    ),
  );
  if (bytes === null || cells.length === 0) return bytes;
  const isTime = ({ old, text }: (typeof cells)[number]) => old.replace(TIMES, "@") === text.replace(TIMES, "@");
  const moves = new Map<string, string>();
  for (const { old, text } of cells.filter(isTime)) {
    const before = old.match(TIMES) ?? [];
    for (const [at, time] of text.match(TIMES)?.entries() ?? [])
      if (time !== before[at]) moves.set(before[at] ?? "", time);
  }
  const aged = bytes.toString("latin1").replace(TIMES, (time) => moves.get(time) ?? time);
  return cells.reduce<Buffer>(
    (json, one) =>
      one.pointer === undefined || isTime(one) ? json : withCell(json, one.pointer, one.column, one.text),
    Buffer.from(aged, "latin1"),
  );
}

/** Sets one column of the entry at `pointer`. A column that the JSON does not have, such as the file's path, is ignored. */
function withCell(bytes: Buffer, pointer: string, column: string, text: string): Buffer {
  const document = parseJson(String(bytes));
  const at = column === "value" && !isMap(valueAt(document, pointer)) ? pointer : pointer + pointerTo(column);
  const old = valueAt(document, at);
  const value = typeof old === "string" ? text : (parseJson(text) ?? text);
  return old === undefined ? bytes : Buffer.from(withValue(String(bytes), at, value));
}

function entriesOf(name: string, bytes: Buffer): readonly Entry[] {
  if (bytes.length > TEXT_BYTES_MAX || isBinary(bytes) || !isUtf8(bytes))
    return [documentEntry({ digest: hash("sha1", bytes) })];
  const text = bytes.toString();
  // Treat a single line of JSON as a line, so that the file keeps the same columns when it gets a second line.
  const isOneLine = text.indexOf("\n") === text.length - 1;
  const document = name.endsWith(".json") || !isOneLine ? documentOf(text) : undefined;
  if (document !== undefined) return hasFixedName(name) ? listEntries(document) : [documentEntry(document)];
  if (text.trim() === "") return hasFixedName(name) ? [] : [{ key: "", values: {} }];
  const number = isOneLine ? null : numberEntry(text);
  return number === null ? lineEntries(text) : [number];
}

function keyOf(entries: readonly Entry[]): readonly string[] {
  if (entries.every(({ key, list }) => ["document", "number", list].includes(key))) return [PATH_COLUMN];
  const column = ["(name)", "id"].find((one) => entries.every(({ isMutable, values }) => isMutable && one in values));
  return column === undefined ? [] : [PATH_COLUMN, column];
}
