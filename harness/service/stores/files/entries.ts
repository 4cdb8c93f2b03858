/**
 * Splits a file's content into entries, such as lines, which are counted like table rows. The result depends only on
 * the content, not on how many writes made it or when it was read.
 */

import { hash } from "node:crypto";
import { isContainer, pointerTo } from "../../../core/json.ts";
import { documentOf, placeIn } from "../changes/cell-values.ts";
import { TEXT_COLUMN, type Values } from "../changes/change-log.ts";
import { ANY_MARKER } from "../changes/operation-names.ts";

export interface Entry {
  /** Identifies the entry within its file. Equal entries have the same key. */
  readonly key: string;
  /** For a JSON file: the pointer to the list that contains the entry, such as `/orders`. */
  readonly list?: string;
  /** For a JSON file: the pointer to the value that the entry shows, such as `/orders/3`. */
  readonly pointer?: string;
  /** If set, new values under the same key are an update. Otherwise the first values are kept. */
  readonly isMutable?: true;
  readonly values: Values;
}

const TEXT_CHARACTERS_MAX = 4_000;
const FIELDS_MAX = 24;
const LIST_DEPTH_MAX = 2;
const NUMBER = /^\s*-?\d{1,20}(\.\d+)?\s*$/;

export function lineEntries(text: string): Entry[] {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  return lines.map((line) => ({ key: digestOf(line), values: valuesOfLine(line) }));
}

/**
 * Splits free text into one entry per marker. Without markers it uses lines, and without lines the repetitions of the
 * text.
 */
export function textEntries(text: string): Entry[] {
  const markers = [...text.matchAll(ANY_MARKER)];
  if (markers.length === 0) return text.endsWith("\n") ? lineEntries(text) : copiesIn(text, valuesOfLine);
  const isOfOne = markers.every(([marker]) => marker === markers[0]?.[0]);
  return markers.map(({ 0: marker, index }) => {
    const end = text.indexOf("\n", index);
    const line = text.slice(text.lastIndexOf("\n", index) + 1, end < 0 ? undefined : end);
    const isAlone = isOfOne || line.match(ANY_MARKER)?.every((one) => one === marker);
    const context = isOfOne ? { [TEXT_COLUMN]: bounded(text) } : {};
    return { key: marker, values: { ...(isAlone && valuesOfLine(line)), ...context, "(marker)": marker } };
  });
}

/** Binary content has one entry for each repetition. Only the file's path can identify an operation. */
export function binaryEntries(bytes: Buffer): Entry[] {
  return copiesIn(bytes.toString("latin1"), () => ({})).map((entry) => ({ ...entry, key: "bytes" }));
}

/** Returns null if the text is not a number. */
export function numberEntry(text: string): Entry | null {
  return NUMBER.test(text) ? { key: "number", pointer: "", isMutable: true, values: { value: text.trim() } } : null;
}

export function documentEntry(document: unknown, key = "document", pointer = ""): Entry {
  return { key, pointer, isMutable: true, values: fieldsOf(document) };
}

/**
 * Splits a JSON file that serves as a database. Each list or map item becomes an entry, and the remaining values form
 * one more.
 */
export function listEntries(document: object, list = "", depth = 0): Entry[] {
  if (Array.isArray(document)) {
    return document.map((item, at) => {
      const id: unknown = item?.id;
      return { ...documentEntry(item, `${list} ${digestOf(JSON.stringify(id ?? item))}`, `${list}/${at}`), list };
    });
  }
  const rest: [string, unknown][] = [];
  const items = Object.entries(document).flatMap(([name, value]): Entry[] => {
    if (!isField(name)) {
      const entry = documentEntry(value, `${list} ${name}`, list + pointerTo(name));
      return [{ ...entry, list, values: { ...entry.values, "(name)": name } }];
    }
    if (isContainer(value) && depth < LIST_DEPTH_MAX) return listEntries(value, `${list}/${name}`, depth + 1);
    rest.push([name, value]);
    return [];
  });
  return rest.length === 0 ? items : [...items, { ...documentEntry(Object.fromEntries(rest), list, list), list }];
}

function digestOf(text: string): string {
  return hash("sha1", text, "base64url").slice(0, 12);
}

/** Splits a text that consists of one repeated piece. A single repeated character, such as padding, is not split. */
function copiesIn(text: string, valuesOf: (piece: string) => Values): Entry[] {
  const period = `${text}${text}`.indexOf(text, 1);
  const piece = period > 1 ? text.slice(0, period) : text;
  const entry = { key: digestOf(piece), values: valuesOf(piece) };
  return Array.from({ length: text === "" ? 1 : text.length / piece.length }, () => entry);
}

/** Extracts a line's fields as columns, so that a request's amount can be found as in a table. */
function valuesOfLine(whole: string): Values {
  const document = documentOf(whole);
  if (document !== undefined) return fieldsOf(document, TEXT_CHARACTERS_MAX);
  const line = bounded(whole);
  const numbers = line
    .split(/[,;\t|]/, FIELDS_MAX)
    .flatMap((field, index) => (NUMBER.test(field) ? [[`field${index + 1}`, field.trim()]] : []));
  return { ...Object.fromEntries(numbers), [TEXT_COLUMN]: line };
}

/**
 * A key that may be data, such as an id, must not become a column name, because column names are written to the
 * history.
 */
function fieldsOf(value: unknown, charactersMax = Infinity): Values {
  const textOf = (one: unknown): string | null =>
    one === null ? null : (isContainer(one) ? JSON.stringify(one) : String(one)).slice(0, charactersMax);
  if (!isContainer(value) || Array.isArray(value)) return { value: textOf(value) };
  const fields = Object.entries(value);
  const others = fields.filter(([name]) => !isField(name));
  return {
    ...Object.fromEntries(fields.flatMap(([name, one]) => (isField(name) ? [[name, textOf(one)]] : []))),
    ...(others.length > 0 && { items: textOf(Object.fromEntries(others)) }),
  };
}

/** Truncates a text into a new string, because a slice would keep the whole text in memory. */
function bounded(text: string): string {
  return Buffer.from(text.slice(0, TEXT_CHARACTERS_MAX)).toString();
}

function isField(name: string): boolean {
  return placeIn("", name) !== "/*";
}
