/**
 * `data` in a target file: rows whose values fill `${row.name}` in requests. A loaded target file has the first row
 * filled in. A load test uses all rows in turn.
 */
import { z } from "zod";
import { escapedFor } from "./payload-format.ts";

const file = z.string().min(1);

export const data = z
  .union([
    file,
    z.strictObject({
      file: file.describe("A CSV or JSON Lines file, relative to the target file"),
      text: z.array(z.string()).optional().describe("Columns that are text even if they have only digits"),
      decimal: z.enum([".", ","]).optional().describe("The decimal mark, if numbers such as 1,234 leave it open"),
    }),
  ])
  .meta({ title: "the path of a CSV or JSON Lines file, or a map with `file`" });

export interface Column {
  /** The cell of each row as text, for use in a path, a header, a form, or a longer text. */
  readonly texts: readonly string[];
  /** The cell of each row as a typed value, for use as a whole JSON value. */
  readonly values: readonly unknown[];
  readonly isSecret: boolean;
}

/** A text of the target file with `${row.name}` in it. */
export interface Slot {
  readonly path: readonly PropertyKey[];
  readonly text: string;
  /** Where the text is used. `value` is a JSON value, `field` is a form field, and `body` is a whole text body. */
  readonly place: "path" | "header" | "value" | "field" | "body";
}

export interface Rows {
  readonly count: number;
  /** The columns, by their names as written in the target file. */
  readonly columns: ReadonlyMap<string, Column>;
  readonly slots: readonly Slot[];
  /** The user who sends each row. Null if the first user sends all rows. */
  readonly callers: readonly string[] | null;
  /** A hash of the rows, used to check that all shards have the same data. */
  readonly digest: string;
}

const ROW_NAME = /(?<!\$)\$\{row\.([^{}]+)\}/g;
const ONLY_ROW_NAME = /^\$\{row\.([^{}]+)\}$/;
const FORM = /^[\w%.[\]-]+=/;

export function columnNamesIn(text: string): readonly string[] {
  return [...text.matchAll(ROW_NAME)].map(([, name = ""]) => name);
}

/** Returns the column name if the text is exactly one `${row.name}`. */
export function onlyColumnIn(text: string): string | undefined {
  return ONLY_ROW_NAME.exec(text)?.[1];
}

/** A copy of `file` with the slots filled from row number `row` (from 0). Unchanged parts are shared. */
export function withRow<File>(file: File, { columns, slots }: Pick<Rows, "columns" | "slots">, row: number): File {
  return slots.reduce((whole, slot) => withValueAt(whole, slot.path, filled(slot, columns, row)) as File, file);
}

export function secretsOfRow({ columns }: Pick<Rows, "columns">, row: number): readonly string[] {
  return [...columns.values()].flatMap(({ isSecret, texts }) => (isSecret ? (texts[row] ?? []) : []));
}

function filled({ text, place }: Slot, columns: Rows["columns"], row: number): unknown {
  const whole = place === "value" ? columns.get(onlyColumnIn(text) ?? "")?.values[row] : undefined;
  if (whole !== undefined && typeof whole !== "string") return whole;
  return text.replace(ROW_NAME, (_, name: string) =>
    // Escapes `${` in the cell, so that it is not treated as a placeholder later.
    escapedAt(place, text, columns.get(name)?.texts[row] ?? "").replaceAll("${", () => "$${"),
  );
}

function escapedAt(place: Slot["place"], text: string, value: string): string {
  if (place === "path" || (place === "body" && FORM.test(text))) return encodeURIComponent(value);
  if (place === "header") return value.replace(/[^ -~]+/g, encodeURIComponent);
  return place === "body" ? escapedFor(text, value) : value;
}

function withValueAt(whole: unknown, [step, ...rest]: readonly PropertyKey[], value: unknown): unknown {
  if (step === undefined) return value;
  const inner = withValueAt((whole as Record<PropertyKey, unknown>)[step], rest, value);
  return Array.isArray(whole) ? whole.with(Number(step), inner) : { ...(whole as object), [step]: inner };
}
