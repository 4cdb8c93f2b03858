/** The open questions in Markdown, as items of a list. */
import { answerCommands, numberedQuestions } from "../../numbered.ts";
import type { Report } from "../../report.ts";
import { traceLines } from "../failures/trace-text.ts";
import { likelyFacts, numberText, traceOfQuestion, type Warning } from "../questions.ts";
import { repeatTable, shownChoices } from "../repeat-table.ts";
import { block } from "./markdown-cause.ts";
import { cell } from "./markdown-cell.ts";
import { MARKS } from "./markdown-scorecard.ts";

export function questionsMarkdown(report: Report): readonly string[] {
  return numberedQuestions(report).flatMap((finding) => {
    const { question, number } = finding;
    const trace = traceOfQuestion(question);
    const commands = answerCommands(report, finding).flatMap(({ when, line }) => [`# ${when}`, line]);
    return [
      `- ${MARKS.inconclusive} question: ${cell(question.message + numberText(number))}`,
      ...table(question),
      ...likelyFacts(question).map(([label, text]) => `  - ${label}: ${cell(text)}`),
      ...shownChoices(question).map(({ when, line }) => `  - ${cell(when)}: ${cell(line)}`),
      ...(trace ? ["", ...block("text", traceLines(trace))] : []),
      ...(commands.length > 0 ? ["", ...block("sh", commands)] : []),
    ];
  });
}

function table(question: Warning): readonly string[] {
  const [titles, ...rows] = repeatTable(question);
  if (titles === undefined) return [];
  return ["", ...[titles, titles.map(() => "---"), ...rows].map((row) => `  | ${row.map(cell).join(" | ")} |`), ""];
}
