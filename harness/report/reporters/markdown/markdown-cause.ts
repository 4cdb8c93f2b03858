/** One cause of a failure in Markdown. */
import { adviceLines, factLines, scriptLines } from "../failures/advice-lines.ts";
import { codeLines } from "../failures/code-lines.ts";
import { violationLines } from "../failures/failure-text.ts";
import { mainCommandOf, requirementText, shownFailure } from "../failures/shown-failure.ts";
import type { ToldCause } from "../failures/told-causes.ts";
import { cell } from "./markdown-cell.ts";

export function causeMarkdown(cause: ToldCause): readonly string[] {
  const { lead } = cause;
  const shown = shownFailure(cause);
  const [label, command] = mainCommandOf(lead);
  const facts = [...factLines(cause), ...adviceLines(shown), ...scriptLines(lead)];
  return [
    shown.route
      ? `- \`${lead.id}\``
      : `- \`${lead.id}\` **${cell(shown.message)}** (in \`${lead.scenario}\`${cell(requirementText(cause))})`,
    ...facts.map(([name, text]) => `  - ${name}: ${cell(text)}`),
    `  - page: \`report.html#${lead.id}\``,
    "",
    ...block("text", codeLines(cause.code)),
    ...block("text", violationLines(shown)),
    ...block("sh", [`# ${label}`, command]),
  ];
}

/**
 * Builds a fenced code block. The text may come from the service, so the fence is longer than any sequence of backticks
 * in it.
 */
export function block(language: string, given: readonly string[]): readonly string[] {
  if (given.length === 0) return [];
  const runs = given.flatMap((line) => line.match(/`+/g) ?? []).map(({ length }) => length);
  const fence = "`".repeat(Math.max(2, ...runs) + 1);
  const lines = [`${fence}${language}`, ...given.flatMap((line) => line.split("\n")), fence];
  return [...lines.map((line) => `  ${line}`.trimEnd()), ""];
}
