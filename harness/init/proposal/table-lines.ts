/** Writes the `tables` section of the target file, and comments about the observed writes to each table. */

import { oneLine } from "../../http/shown-response.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { Given, ProposedTables, Question } from "./proposal.ts";
import { below, commented, entries } from "./yaml-lines.ts";

const UNDECIDED = {
  value: "inconclusive",
  seen: "a run cannot pass while a question is open, or if it saw no write",
};

/** Adds the user's answers to the `count` and `ignore` lists of the partial target file. */
export function tableLines({ own }: Given, tables: ProposedTables): readonly string[] {
  const answers = (["count", "ignore"] as const).flatMap((list) => {
    const names = tables[list] ?? [];
    const value = [...new Set([valueIn(own, ["tables", list]) ?? [], names].flat())];
    return names.length === 0 ? [] : commented(list, { value, seen: "your answer" });
  });
  return below("tables", [
    ...commented("undecided", UNDECIDED),
    ...(tables.on === undefined ? [] : entries({ on: tables.on })),
    ...answers,
  ]);
}

export function tableComments({ seen = [], open = [] }: ProposedTables): readonly string[] {
  const lines = [
    ...(seen.length === 0 ? [] : below("writes", seen.map(oneLine))),
    ...open.flatMap((question) => questionText(question).split("\n")),
  ];
  return lines.map((line) => `# ${line}`);
}

/** Formats a question, followed by the target file line for each possible answer. */
export function questionText({ message, choices }: Question): string {
  return [`? ${oneLine(message)}`, ...choices.map(({ when, line }) => `  ${oneLine(`${when}: ${line}`)}`)].join("\n");
}
