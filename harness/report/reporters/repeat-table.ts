/** Builds the table of the routes whose repeat runs again, and the command that accepts them. */
import { ownLineOf, sourceText } from "../../core/source-line.ts";
import type { Report } from "../report.ts";

type Warning = NonNullable<Report["weakEvidence"]>[number];

export const ACCEPT_LABEL = "to accept the plain repeats as they are today";

/** Returns the table of repeats, with its titles in the first row. It is empty for any other kind of question. */
export function repeatTable({ joins = [] }: Warning): readonly (readonly string[])[] {
  const rows = joins.flatMap(({ name = "", repeat }) =>
    repeat ? [[name, repeat.effect, repeat.source ? sourceText(ownLineOf(repeat.source)) : ""]] : [],
  );
  const columns = rows.some(([, , code]) => code) ? 3 : 2;
  return rows.length === 0 ? [] : [["route", "after a repeat", "code"], ...rows].map((row) => row.slice(0, columns));
}

/** Returns the answers to show. For a table of repeats, it shows those of one route in each journey, as examples. */
export function shownChoices({ repeat, joins, choices }: Warning): Warning["choices"] {
  if (!repeat || !joins) return choices;
  const journeyOf = ({ choices: [first] }: Warning) => first?.line.split(".")[1];
  const examples = joins.filter((one) => one === joins.find((other) => journeyOf(other) === journeyOf(one)));
  return examples.flatMap((one) => one.choices.map(({ when, line }) => ({ when: `${when}, for example`, line })));
}

/** Returns the command that accepts the repeats, or undefined if the question is about something else. */
export function acceptCommand({ recipe }: Report, { repeat }: Warning): string | undefined {
  if (!repeat || repeat.likely) return undefined;
  const [, program = "idemproof", folder = "reports/latest", quote = ""] =
    /^(.*?) replay (.*?)[/\\]report\.json('?)/.exec(recipe?.command ?? "") ?? [];
  return `${program} check ${folder}${quote} --accept-repeats`;
}
