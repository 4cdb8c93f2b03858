/** Builds the report's table of the routes that execute a repeated request again. */
import { ownLineOf, sourceText } from "../../core/source-line.ts";
import type { Report } from "../report.ts";

type Warning = NonNullable<Report["weakEvidence"]>[number];

/**
 * Returns the table of the routes that execute a repeated request again. Its first row has the column titles. It is
 * empty for a question about anything else.
 */
export function repeatTable({ joins = [] }: Warning): readonly (readonly string[])[] {
  const rows = joins.flatMap(({ name = "", repeat }) =>
    repeat ? [[name, repeat.effect, repeat.source ? sourceText(ownLineOf(repeat.source)) : ""]] : [],
  );
  const columns = rows.some(([, , code]) => code) ? 3 : 2;
  return rows.length === 0 ? [] : [["route", "after a repeat", "code"], ...rows].map((row) => row.slice(0, columns));
}

/**
 * Returns the possible answers to show below a question. If the question merges several routes that execute a repeated
 * request again, it returns only the answers for one route of each journey, as examples.
 */
export function shownChoices({ repeat, joins, choices }: Warning): Warning["choices"] {
  if (!repeat || !joins) return choices;
  const journeyOf = ({ choices: [first] }: Warning) => first?.line.split(".")[1];
  const examples = joins.filter((one) => one === joins.find((other) => journeyOf(other) === journeyOf(one)));
  return examples.flatMap((one) => one.choices.map(({ when, line }) => ({ when: `${when}, for example`, line })));
}
