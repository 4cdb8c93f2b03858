/** The matrix as one page. The evidence is below the table, so the links work wherever the page is copied to. */
import { type Column, type Matrix, type Row, stateOf } from "../../matrix/matrix.ts";
import { counted } from "../counted.ts";
import { cell } from "../markdown/markdown-cell.ts";
import { printable } from "../printable.ts";
import { legendOf, type Marks, versionsText } from "./matrix-words.ts";

const MARKS: Marks = { held: "✅", broken: "❌", limit: "📄", advice: "⚠️", inconclusive: "❔", unchecked: "➖" };

export function matrixMarkdown(matrix: Matrix): string {
  const { rows, columns, version } = printable(matrix);
  const line = (head: string, text: (column: Column) => string): string =>
    `| ${[head, ...columns.map(text)].join(" | ")} |`;
  return [
    `# Matrix of ${counted(columns.length, "target")}`,
    "",
    `Written by idemproof ${version}. Promises are judged by each target's own contract.`,
    "",
    line("", ({ name }) => name),
    line("---", () => ":-:"),
    line("versions", (column) => cell(versionsText(column))),
    line("verdict", ({ verdict }) => `**${verdict}**`),
    ...rows.map((row) => line(titleOf(row), (column) => markOf(column, row))),
    "",
    `${legendOf(MARKS)}.`,
    "",
    ...columns.flatMap((column) => [...runLines(column), ...rows.flatMap((row) => evidenceLines(column, row))]),
  ].join("\n");
}

function titleOf({ kind, id, statement }: Row): string {
  return kind === "harm" ? `**harm: ${statement}**` : `\`${id}\``;
}

function markOf(column: Column, { id }: Row): string {
  const state = stateOf(column, id);
  if (state === "held" || state === "unchecked") return MARKS[state];
  // The anchor that GitHub gives to the heading of the evidence.
  return `[${MARKS[state]}](#${column.name.toLowerCase().replaceAll(".", "")}-${id})`;
}

function runLines({ name, run, reasons }: Column): readonly string[] {
  const facts =
    run === null
      ? "Not run."
      : `${counted(run.attempts, "attempt")} in ${counted(run.scenariosPlayed, "scenario")}, seed ${run.seed}, ${run.startedAt}.`;
  return [`## ${name}`, "", facts, "", ...reasons.flatMap((reason) => [`- ${cell(reason)}`, ""])];
}

function evidenceLines({ name, cells }: Column, { id, statement }: Row): readonly string[] {
  const found = cells[id];
  if (found === undefined || found.state === "held" || found.state === "unchecked") return [];
  const head = [`### ${name}: ${id}`, "", `${MARKS[found.state]} ${cell(statement)}`, ""];
  if ("reason" in found) return [...head, `- ${cell(found.reason)}`, ""];
  const { message, expected, actual, seenIn, page, repeat } = found.evidence;
  const places = Object.entries(seenIn).map(([scenario, count]) => `${count} in \`${scenario}\``);
  return [
    ...head,
    `- example: ${cell(message)}`,
    `- expected: ${cell(expected)}`,
    `- actual: ${cell(actual)}`,
    `- violations: ${places.join(", ")}`,
    "",
    `The run shows it at \`${page}\`. To run it again:`,
    "",
    repeat.replace(/^/gm, "    "),
    "",
  ];
}
