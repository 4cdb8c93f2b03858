/** The open questions in Markdown, as items of a list. */
import type { Report } from "../../report.ts";
import { traceLines } from "../failures/trace-text.ts";
import { likelyFacts, questionsOf, type Warning } from "../questions.ts";
import { ACCEPT_LABEL, acceptCommand, repeatTable, shownChoices } from "../repeat-table.ts";
import { block } from "./markdown-cause.ts";
import { cell } from "./markdown-cell.ts";
import { MARKS } from "./markdown-scorecard.ts";

export function questionsMarkdown(report: Report): readonly string[] {
  return questionsOf(report).flatMap((question) => {
    const [trace, command] = [question.repeat?.likely?.trace, acceptCommand(report, question)];
    return [
      `- ${MARKS.inconclusive} question: ${cell(question.message)}`,
      ...table(question),
      ...likelyFacts(question).map(([label, text]) => `  - ${label}: ${cell(text)}`),
      ...shownChoices(question).map(({ when, line }) => `  - ${cell(when)}: ${cell(line)}`),
      ...(trace ? ["", ...block("text", traceLines(trace))] : []),
      ...(command ? ["", ...block("sh", [`# ${ACCEPT_LABEL}`, command])] : []),
    ];
  });
}

function table(question: Warning): readonly string[] {
  const [titles, ...rows] = repeatTable(question);
  if (titles === undefined) return [];
  return ["", ...[titles, titles.map(() => "---"), ...rows].map((row) => `  | ${row.map(cell).join(" | ")} |`), ""];
}
