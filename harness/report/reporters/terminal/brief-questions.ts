/** A question in the brief report: its evidence, and a command for each answer. */
import { lineText } from "../../../core/source-line.ts";
import { truncated } from "../../../core/truncated.ts";
import { answerCommands, type NumberedQuestion } from "../../numbered.ts";
import type { Report } from "../../report.ts";
import { codeLines, excerptIn } from "../failures/code-lines.ts";
import { traceLines } from "../failures/trace-text.ts";
import {
  answerLines,
  evidenceLines,
  leadingFactCount,
  likelyFacts,
  numberText,
  traceOfQuestion,
  type Warning,
} from "../questions.ts";
import { shownChoices } from "../repeat-table.ts";
import { shorterTraces } from "./brief-failures.ts";
import { few } from "./brief-notes.ts";
import type { Lines } from "./shared-room.ts";
import type { Colors } from "./terminal-style.ts";
import { LINE_CHARACTERS_MAX, paragraph } from "./wrapped.ts";

const TRACE_LINES_MAX = 24;
const TABLE_LINES_MAX = 12;

interface QuestionOptions {
  readonly width?: number | undefined;
  /** Whether to show the trace of a likely defect. To save space, only the report's first finding does. */
  readonly hasTrace: boolean;
}

export function briefQuestion(
  report: Report,
  finding: NumberedQuestion,
  { width, hasTrace }: QuestionOptions,
  colors: Colors,
): Lines {
  const { question } = finding;
  const facts = likelyFacts(question).map(([label, text]) => paragraph(`${label}: ${text}`, width, "  "));
  const isLikely = facts.length > 0;
  const evidence = isLikely
    ? hasTrace
      ? shortTrace(question, width)
      : []
    : few(evidenceLines(question), TABLE_LINES_MAX, "route");
  const unrun = report.since?.unrunWrites?.find((one) => lineText(one) === question.name);
  const code = question.joins
    ? []
    : codeLines(excerptIn(report.code, unrun ?? (question.incomplete ?? question.repeat)?.source?.[0]));
  const commands = answerCommands(report, finding);
  return [
    ...questionHead(finding, width, colors),
    ...facts.slice(0, leadingFactCount(question)).flat(),
    ...code.map((line) => colors.dim(truncated(`    ${line}`, (width ?? LINE_CHARACTERS_MAX) - 1))),
    ...evidence.map((line) => `  ${line}`.trimEnd()),
    ...facts.slice(leadingFactCount(question)).flat(),
    // Without a target file, there is nothing for `accept` to edit.
    ...answerLines(commands.length > 0 ? commands : shownChoices(question), width),
  ];
}

export function questionHead({ question, number }: NumberedQuestion, width: number | undefined, colors: Colors): Lines {
  return paragraph(`question: ${question.message}${numberText(number)}`, width).map(colors.yellow);
}

function shortTrace(question: Warning, width = LINE_CHARACTERS_MAX): Lines {
  const whole = traceOfQuestion(question);
  for (const trace of whole ? shorterTraces(whole) : []) {
    const lines = traceLines(trace, undefined, width - 2);
    if (lines.length <= TRACE_LINES_MAX) return lines;
  }
  return [];
}
