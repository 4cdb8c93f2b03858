/** Gives all cells of a CSV column the same type. An ambiguous cell causes an error that names its line. */
import type { Column } from "../../model/target/rows.ts";
import { type DecimalMark, isId, isPhoneNumber, numberIn } from "./cell-numbers.ts";
import { DataMistake } from "./data-text.ts";

export interface CsvColumn {
  readonly name: string;
  readonly cells: readonly string[];
  readonly lines: readonly number[];
}

type Typed = Pick<Column, "texts" | "values">;

/** The booleans of spreadsheets in English, German, French, Spanish, Italian, Portuguese, and Dutch. */
const TRUE = /^(true|wahr|vrai|verdadero|vero|verdadeiro|waar)$/i;
const FALSE = /^(false|falsch|faux|falso|onwaar)$/i;
const SHOWN_CHARACTERS_MAX = 40;

/** `mark` is null if the decimal mark is unknown. */
export function typedCells(column: CsvColumn, mark: DecimalMark | null): Typed {
  const { cells } = column;
  if (isMostly(cells, isBoolean)) {
    const values = cells.map((cell, row) => (isBoolean(cell) ? TRUE.test(cell) : refuse(column, row, "true or false")));
    return { texts: values.map(String), values };
  }
  if (!hasNumbers(cells)) return { texts: cells, values: cells };
  const texts = cells.map((cell, row) => {
    const [point, comma] = [numberIn(cell, "."), numberIn(cell, ",")];
    if (mark === null && point !== null && comma !== null && point !== comma) {
      const choice = `write \`data: { file: …, decimal: "." }\` for ${point}, or \`decimal: ","\` for ${comma}`;
      throw new DataMistake(
        column.lines[row] ?? null,
        `found ${cell} in ${column.name}, which is ambiguous: ${choice}`,
      );
    }
    const expected = mark === null ? "a number" : `a number with the decimal mark "${mark}"`;
    return (mark === "," ? comma : point) ?? refuse(column, row, expected);
  });
  return { texts, values: texts.map(Number) };
}

/** Returns the decimal mark of the first unambiguous number, or null if there is none. */
export function decimalMarkIn(columns: readonly CsvColumn[]): DecimalMark | null {
  for (const cell of columns.flatMap(({ cells }) => (hasNumbers(cells) ? cells : []))) {
    const [point, comma] = [numberIn(cell, "."), numberIn(cell, ",")];
    if ((point === null) !== (comma === null)) return point === null ? "," : ".";
  }
  return null;
}

function hasNumbers(cells: readonly string[]): boolean {
  if (cells.some(isId) || isMostly(cells, isPhoneNumber)) return false;
  return isMostly(cells, (cell) => (numberIn(cell, ".") ?? numberIn(cell, ",")) !== null);
}

function isBoolean(cell: string): boolean {
  return TRUE.test(cell) || FALSE.test(cell);
}

/**
 * Whether at least half of the non-empty cells fit. A single cell such as `n/a` must not turn a column of amounts into
 * text.
 */
function isMostly(cells: readonly string[], fits: (cell: string) => boolean): boolean {
  const filled = cells.filter((cell) => cell !== "");
  return filled.length > 0 && 2 * filled.filter(fits).length >= filled.length;
}

function refuse({ name, cells, lines }: CsvColumn, row: number, expected: string): never {
  const cell = cells[row] ?? "";
  const found = cell === "" ? "an empty cell" : JSON.stringify(cell.slice(0, SHOWN_CHARACTERS_MAX));
  const advice = `Correct it, or send the column as text with \`data: { file: …, text: [${name}] }\``;
  throw new DataMistake(
    lines[row] ?? null,
    `found ${found} in ${name}, expected ${expected} as in other rows. ${advice}`,
  );
}
