/** Raises a question for the user about each newly added code block that may write data, and that never ran. */

import type { RunHistory } from "../../model/run/history.ts";
import { acceptingLine, type UnrunWrite } from "../../model/target/unrun-write.ts";
import type { Warning } from "../../report/reporters/questions.ts";
import { askedWrites } from "../judge/unrun-writes.ts";

export function unrunQuestions(history: RunHistory): readonly Warning[] {
  return askedWrites(history).map((write) => ({
    name: `${write.file}:${write.line}`,
    harms: [],
    message: messageOf(write),
    choices: [{ when: "if it may stay untested", line: acceptingLine(write) }],
  }));
}

function messageOf(write: UnrunWrite): string {
  const { file, line, calls, isAssignment, effect, within, condition, nearestRequest, routes } = write;
  return [
    `${file}:${line}${within ? ` (${within})` : ""} has new code that never ran`,
    `It ${isAssignment ? "sets" : "calls"} \`${calls}\`${condition ? ` under \`${condition}\`` : ""}, which ${effect}`,
    routes ? `Let the test send ${routes.join(" or ")}` : "Let the test reach it",
    ...(nearestRequest ? [`The nearest request is ${nearestRequest}`] : []),
  ].join(". ");
}
