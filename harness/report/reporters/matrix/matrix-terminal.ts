/** The matrix on a terminal. Columns have numbers, so that many targets fit side by side. */
import picocolors from "picocolors";
import { type Matrix, stateOf } from "../../matrix/matrix.ts";
import { printable } from "../printable.ts";
import { legendOf, type Marks, versionsText } from "./matrix-words.ts";

const COLUMN_CHARACTERS = 4;
const TITLES = { harm: "Harms", promise: "Promises" };

export function matrixTerminal(matrix: Matrix, color: boolean): string {
  const { rows, columns } = printable(matrix);
  const { bold, dim, green, red, yellow } = picocolors.createColors(color);
  const marks: Marks = {
    held: green("✓"),
    broken: red("✗"),
    limit: yellow("L"),
    advice: yellow("!"),
    inconclusive: yellow("?"),
    unchecked: dim("–"),
  };
  const width = Math.max(...rows.map(({ id }) => id.length));
  const gap = " ".repeat(COLUMN_CHARACTERS - 1);
  const numbers = columns.map((_, index) => String(index + 1).padStart(COLUMN_CHARACTERS)).join("");
  const table = rows.flatMap(({ kind, id }, index) => [
    ...(kind === rows[index - 1]?.kind ? [] : [bold(TITLES[kind].padEnd(width + 2) + numbers)]),
    `  ${id.padEnd(width)}${columns.map((column) => gap + marks[stateOf(column, id)]).join("")}`,
  ]);
  const targets = columns.flatMap((column, index) => [
    `${index + 1} ${bold(column.name)}: ${column.verdict} (${versionsText(column)})`,
    ...column.reasons.map((reason) => reason.replace(/^/gm, "    ")),
  ]);
  return `${[...table, "", legendOf(marks), "", ...targets].join("\n")}\n`;
}
