/** Each answer to a finding, with the command that gives it. Empty if the run had no target file. */
import { acceptCommandOf, type NumberedFinding } from "../../numbered.ts";
import type { Report } from "../../report.ts";
import { answerLines } from "../questions.ts";
import type { Lines } from "./shared-room.ts";

export function acceptLines(
  report: Report,
  { number, answers }: Pick<NumberedFinding, "number" | "answers">,
  width?: number,
): Lines {
  const commands = answers.flatMap(({ when, word }) => {
    const line = acceptCommandOf(report, number, word);
    return line === undefined ? [] : { when, line };
  });
  return answerLines(commands, width);
}
