/** The scorecard and the table of keys in Markdown. */

import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { KEY_HEADINGS, keyRows } from "../key-table.ts";
import { testedLines } from "../route-rows.ts";
import { MEANINGS, type Scorecard, withoutScorecard } from "../scorecard.ts";
import { cell } from "./markdown-cell.ts";

export const MARKS = { known: "⚠️", pass: "✅", fail: "❌", inconclusive: "❔", skip: "➖", impossible: "·" };

export function scorecardMarkdown(report: Report, card: Scorecard): readonly string[] {
  const { columns, rows, folded, footnotes, legend } = card;
  const blank = columns.map(() => "");
  const grid = [
    ["Route", ...columns.map(({ title }) => title), "A repeat"],
    ["---", ...columns.map(() => ":-:"), "---"],
    ...rows.map(({ mark, route, footnote, cells, repeat, text }) => [
      `${MARKS[mark]} ${cell(route)}${raised(footnote)}`,
      ...(cells.length === 0
        ? [...blank, cell(text)]
        : [...cells.map((one) => MARKS[one.mark] + raised(one.footnote)), repeat?.words ?? ""]),
    ]),
    ...(folded === undefined
      ? []
      : [[`${MARKS.skip} ${cell(folded)}`, ...blank, "not tested. The HTML and JSON reports list all"]]),
  ];
  return [
    withoutScorecard(report).map((line) => `${capitalized(line)}.`),
    testedLines(report),
    rows.length === 0 ? [] : grid.map(tableRow),
    legend.length === 0 ? [] : [legend.map((one) => `${MARKS[one]} ${MEANINGS[one]}`).join(", ")],
    footnotes.map((text, index) => `${index + 1}. ${cell(text)}`),
  ].flatMap((block) => (block.length === 0 ? [] : [...block, ""]));
}

export function keysMarkdown(report: Report): readonly string[] {
  const keys = keyRows(report).map((row) => row.map(cell));
  return keys.length === 0
    ? []
    : [...[KEY_HEADINGS.map(capitalized), KEY_HEADINGS.map(() => "---"), ...keys].map(tableRow), ""];
}

function raised(footnote: number | undefined): string {
  return footnote === undefined ? "" : `<sup>${footnote}</sup>`;
}

function tableRow(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`;
}
