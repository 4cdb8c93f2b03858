/** Formats a load's report as Markdown, for a pull request or a CI job summary. */

import { paragraph, tableBlock } from "../../report/reporters/markdown/markdown-blocks.ts";
import { cell } from "../../report/reporters/markdown/markdown-cell.ts";
import { proofMarkdown } from "../../report/reporters/markdown/proof-markdown.ts";
import { printable } from "../../report/reporters/printable.ts";
import { proofBlocks } from "../../report/reporters/proof-table.ts";
import type { Table } from "../../report/reporters/table.ts";
import { baselineTitle, changeTable, warningLines } from "./baseline-lines.ts";
import { answerOf } from "./load-answer.ts";
import { disruptionText, operationTable, passingShard, stepTable, summaryText } from "./load-lines.ts";
import type { LoadReport } from "./load-report.ts";
import { detailsOf, hitTexts } from "./load-texts.ts";
import { doubtLines, watchedLines } from "./load-watched.ts";
import { countText } from "./load-words.ts";

export function loadMarkdown(given: LoadReport): string {
  const report = printable(given);
  const { baseline } = report;
  const shard = passingShard(report);
  const list = (lines: readonly string[]) => paragraph(lines.map((line) => `- ${cell(line)}`));
  const blocks = [
    [`## Load on ${cell(report.target)}: ${shard === null ? report.result : `shard ${shard} found no violation`}`, ""],
    [`**${cell(report.headline.join(" "))}**`, ""],
    paragraph(answerOf(report).map(cell)),
    list(watchedLines(report)),
    proofMarkdown(proofBlocks(report.proof ?? [])),
    list(
      report.violations.map(
        (one) => `${one.invariant} (${countText(one.count)}): ${[one.message, ...hitTexts(one)].join("; ")}`,
      ),
    ),
    list(report.reasons.slice(report.violations.length)),
    table(stepTable(report)),
    table(operationTable(report).map((row) => row.map((text, column) => (column === 0 ? cell(text) : text)))),
    ...(baseline
      ? [
          [cell(`${baselineTitle(baseline)}:`), ""],
          table(changeTable(baseline).map((row) => row.map(cell))),
          list(warningLines(baseline)),
        ]
      : []),
    list([
      ...report.disruptions.map(disruptionText),
      ...report.thresholds.map(({ text, result, reason }) => `${text} is ${result}: ${reason}`),
      ...doubtLines(report).map((line) => line.trim()),
      ...report.notes,
      ...detailsOf(report),
    ]),
    [`${summaryText(report)}.`, ""],
  ];
  return blocks.flat().join("\n");
}

function table(rows: Table): readonly string[] {
  return tableBlock(rows, (column) => (column === 0 ? "---" : "---:"));
}
