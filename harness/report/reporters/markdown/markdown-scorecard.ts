/** The scorecard and the table of keys in Markdown. */

import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { KEY_HEADINGS, keyRows } from "../key-table.ts";
import { testedLines } from "../route-rows.ts";
import { type Scorecard, withoutScorecard } from "../scorecard.ts";
import { tableOf } from "../table.ts";
import { paragraph, tableBlock } from "./markdown-blocks.ts";
import { cell } from "./markdown-cell.ts";

export const MARKS = { known: "⚠️", pass: "✅", fail: "❌", inconclusive: "❔", skip: "➖", impossible: "·" };

export function scorecardMarkdown(report: Report, card: Scorecard): readonly string[] {
  const { columns, rows, folded, footnotes, legend, meanings } = card;
  const blank = columns.map(() => "");
  const grid = [
    ["Route", ...columns.map(({ title }) => title), "A repeat"],
    ...rows.map(({ mark, route, footnote, cells, repeat, text }) => [
      `${MARKS[mark]} ${cell(route)}${raised(footnote)}`,
      ...(cells.length === 0
        ? [...blank, cell(text)]
        : [...cells.map((one) => MARKS[one.mark] + raised(one.footnote)), repeat ?? ""]),
    ]),
    ...(folded === undefined
      ? []
      : [[`${MARKS.skip} ${cell(folded)}`, ...blank, "not tested. The HTML and JSON reports list all"]]),
  ];
  const ruleOf = (column: number): string => (column === 0 || column > columns.length ? "---" : ":-:");
  return [
    ...paragraph(withoutScorecard(report).map((line) => `${capitalized(line)}.`)),
    ...paragraph(testedLines(report)),
    ...(rows.length === 0 ? [] : tableBlock(grid, ruleOf)),
    ...(legend.length === 0 ? [] : [legend.map((one) => `${MARKS[one]} ${meanings[one]}`).join(", "), ""]),
    ...paragraph(footnotes.map((text, index) => `${index + 1}. ${cell(text)}`)),
  ];
}

export function keysMarkdown(report: Report): readonly string[] {
  const keys = keyRows(report).map((row) => row.map(cell));
  return tableBlock(tableOf(KEY_HEADINGS.map(capitalized), keys));
}

function raised(footnote: number | undefined): string {
  return footnote === undefined ? "" : `<sup>${footnote}</sup>`;
}
