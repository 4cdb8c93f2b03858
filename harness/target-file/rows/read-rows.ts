/** Reads the file that `data` names: the columns that the requests use, with their types. */
import { hash } from "node:crypto";
import { resolve } from "node:path";
import { type Column, columnNamesIn, data, onlyColumnIn, type Rows, type Slot } from "../../model/target/rows.ts";
import { isSecretName } from "../../model/text/secret-names.ts";
import { mapIn, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { isShortened } from "./cell-numbers.ts";
import { csvTable } from "./csv-table.ts";
import { columnIdOf, type DataTable } from "./data-table.ts";
import { DataMistake, dataTextAt } from "./data-text.ts";
import { jsonTable } from "./json-table.ts";
import { slotsIn } from "./slots.ts";
import { type CsvColumn, decimalMarkIn, typedCells } from "./typed-cells.ts";

const CALLER = "caller";

type Settings = Exclude<ReturnType<typeof data.parse>, string>;

/** `file` is the target file before validation. `rows` is null if `data` is missing or invalid. */
export function rowsOf(
  file: unknown,
  directory: string,
): { readonly rows: Rows | null; readonly mistakes: readonly Mistake[] } {
  const given = data.safeParse(valueIn(file, ["data"])).data;
  if (given === undefined) return { rows: null, mistakes: [] };
  const settings = typeof given === "string" ? { file: given } : given;
  const { slots, mistakes } = slotsIn(file);
  if (mistakes.length > 0) return { rows: null, mistakes };
  try {
    const text = dataTextAt(resolve(directory, settings.file));
    return { rows: rowsIn(text, settings, slots, Object.keys(mapIn(file, ["callers"]))), mistakes: [] };
  } catch (error) {
    if (!(error instanceof DataMistake)) throw error;
    const place = `${settings.file}${error.line === null ? "" : `, line ${error.line}`}`;
    return { rows: null, mistakes: [{ path: ["data"], problem: `${place}: ${error.message}` }] };
  }
}

function rowsIn(text: string, settings: Settings, slots: readonly Slot[], callers: readonly string[]): Rows {
  const needed = [...new Set(slots.flatMap((slot) => columnNamesIn(slot.text)))];
  const optional = callers.length > 1 ? [CALLER] : [];
  if (needed.length + optional.length === 0)
    throw new DataMistake(null, "found no request that uses a column, expected a name such as ${row.amount} in one");
  const isJson = /\.(jsonl?|ndjson)$/i.test(settings.file) || /^\s*(\{|\[\s*[{\]])/.test(text);
  const table = (isJson ? jsonTable : csvTable)(text, { needed, optional });
  if (table.lines.length === 0) throw new DataMistake(null, "found no row, expected at least one");
  return {
    count: table.lines.length,
    columns: columnsOf(table, needed, slots, settings),
    slots,
    callers: optional.length > 0 ? callersIn(table, callers) : null,
    digest: hash("sha256", text, "hex").slice(0, 16),
  };
}

function columnsOf(table: DataTable, names: readonly string[], slots: readonly Slot[], settings: Settings) {
  const { lines, delimiter } = table;
  const uses = (name: string): readonly Slot[] => slots.filter(({ text }) => columnNamesIn(text).includes(name));
  const isSecret = (name: string): boolean =>
    isSecretName(name, false) ||
    uses(name).some((one) => isSecretName(String(one.path.at(-1)), one.place === "header"));
  const isText = (name: string): boolean => settings.text?.map(columnIdOf).includes(columnIdOf(name)) === true;
  const isTyped = (name: string): boolean =>
    delimiter !== null && !isSecret(name) && !isText(name) && uses(name).some(takesType);
  const cellsOf = (name: string): readonly unknown[] => table.cells.get(columnIdOf(name)) ?? [];
  const csvOf = (name: string): CsvColumn => ({ name, lines, cells: cellsOf(name).map(textOf) });
  const typed = names.filter(isTyped).map(csvOf);
  // A comma as delimiter implies a decimal point, because spreadsheets with a decimal comma use another delimiter.
  const isPlain = delimiter === "," && !typed.some(({ cells }) => cells.some((cell) => cell.includes(",")));
  const mark = settings.decimal ?? decimalMarkIn(typed) ?? (isPlain ? "." : null);
  const columnOf = (name: string): Column => {
    const column = csvOf(name);
    const shortened = delimiter === null || isText(name) ? -1 : column.cells.findIndex(isShortened);
    if (shortened >= 0) {
      const problem = `found a number that the spreadsheet has shortened with E+ in ${name}, expected all its digits`;
      throw new DataMistake(lines[shortened] ?? null, `${problem}: format the column as text, and save it again`);
    }
    const values = delimiter === null && !isText(name) ? cellsOf(name) : column.cells;
    return {
      isSecret: isSecret(name),
      ...(isTyped(name) ? typedCells(column, mark) : { texts: column.cells, values }),
    };
  };
  return new Map(names.map((name) => [name, columnOf(name)]));
}

/**
 * Whether a cell is converted to a number or boolean at this placeholder. In a path, a header, or a longer string, it
 * stays text.
 */
function takesType({ place, text }: Slot): boolean {
  return place === "body" || ((place === "value" || place === "field") && onlyColumnIn(text) !== undefined);
}

function textOf(cell: unknown): string {
  return typeof cell === "string" ? cell : cell === null || cell === undefined ? "" : JSON.stringify(cell);
}

function callersIn({ cells, lines }: DataTable, callers: readonly string[]): readonly string[] | null {
  const named = cells.get(CALLER)?.map((cell, row) => {
    const text = textOf(cell);
    const caller = callers.find((one) => one === text) ?? callers.find((one) => columnIdOf(one) === columnIdOf(text));
    if (caller !== undefined) return caller;
    const found = text === "" ? "no name" : "another name";
    throw new DataMistake(lines[row] ?? null, `found ${found} in ${CALLER}, expected one of ${callers.join(", ")}`);
  });
  return named ?? null;
}
