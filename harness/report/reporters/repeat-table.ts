/** The table that the plain repeats share in each format, and the command that accepts them. */
import { ownLineOf, sourceText } from "../../core/source-line.ts";
import type { Report } from "../report.ts";

type Warning = NonNullable<Report["weakEvidence"]>[number];

export const ACCEPT_LABEL = "to accept the plain repeats as they are today";

/** The first row has the titles. Empty for any other question. */
export function repeatTable({ joins = [] }: Warning): readonly (readonly string[])[] {
  const rows = joins.flatMap(({ name = "", repeat }) =>
    repeat ? [[name, repeat.effect, repeat.source ? sourceText(ownLineOf(repeat.source)) : ""]] : [],
  );
  const columns = rows.some(([, , code]) => code) ? 3 : 2;
  return rows.length === 0 ? [] : [["route", "after a repeat", "code"], ...rows].map((row) => row.slice(0, columns));
}

/** A table shows the lines of one route for each journey, as examples. */
export function shownChoices({ repeat, joins, choices }: Warning): Warning["choices"] {
  if (!repeat || !joins) return choices;
  const journeyOf = ({ choices: [first] }: Warning) => first?.line.split(".")[1];
  const examples = joins.filter((one) => one === joins.find((other) => journeyOf(other) === journeyOf(one)));
  return examples.flatMap((one) => one.choices.map(({ when, line }) => ({ when: `${when}, for example`, line })));
}

/** Undefined unless the question is about plain repeats. The command of `replay` knows the program and the folder. */
export function acceptCommand({ recipe }: Report, { repeat }: Warning): string | undefined {
  if (!repeat || repeat.likely) return undefined;
  const [, program = "idemproof", folder = "reports/latest", quote = ""] =
    /^(.*?) replay (.*?)[/\\]report\.json('?)/.exec(recipe?.command ?? "") ?? [];
  return `${program} check ${folder}${quote} --accept-repeats`;
}
