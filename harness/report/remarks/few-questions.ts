/**
 * Sorts and merges the questions that a report asks the user. Differences from the snapshot and likely defects come first. At most five
 * questions about tables and other topics follow; if there are more topics, some share a question. The last question
 * covers all remaining routes that execute a repeated request again.
 */
import { grouped } from "../../core/grouped.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import type { Report } from "../report.ts";
import { isQuestion, singleQuestions, type Warning } from "../reporters/questions.ts";
import { joinedChoices, settingsOf } from "./joined-choices.ts";

const QUESTIONS_MAX = 5;

type Topic = readonly [Warning, ...Warning[]];

/** Merges questions and sorts them by importance, followed by the other warnings. The result can be passed in again. */
export function withFewQuestions(warnings: readonly Warning[], watched: Report["watched"]): Warning[] {
  const { tables = [], footprints = [] } = watched ?? {};
  const isOfBackground = ({ name }: Warning): number =>
    Number(footprints.some((one) => one.name === name && one.role === "background"));
  const ranked = singleQuestions(warnings).toSorted((one, other) => isOfBackground(one) - isOfBackground(other));
  let topics: readonly Topic[] = [
    ...grouped(
      ranked.filter(({ repeat, changedRoute, incomplete }) => !repeat && !changedRoute && !incomplete),
      (one) => subjectOf(one, tables),
    ).values(),
  ];
  while (topics.length > QUESTIONS_MAX) topics = withOneFewer(topics);
  return [
    ...ranked.filter(({ incomplete }) => incomplete),
    ...ranked.filter(({ changedRoute }) => changedRoute),
    ...ranked.filter(({ repeat, incomplete }) => repeat?.likely && !incomplete),
    ...topics.map(joinedQuestion),
    ...joinedRepeats(ranked.filter(({ repeat, incomplete }) => repeat && !repeat.likely && !incomplete)),
    ...warnings.filter((one) => !isQuestion(one)),
  ];
}

function isAboutTable({ name = "", choices }: Warning): boolean {
  // Excludes dependency routes, which `tables.count` accepts too.
  return !/^[A-Z]+ \//.test(name) && choices.some(({ line }) => line.startsWith("tables."));
}

function joinedRepeats(plain: readonly Warning[]): readonly Warning[] {
  const [first, ...others] = plain;
  if (first === undefined || others.length === 0) return plain;
  return [
    { ...joinedQuestion([first, ...others]), message: `a repeat runs again on ${plain.length} routes. Is that a bug?` },
  ];
}

/** The topic of a question: the table for a column, and otherwise the name itself. */
function subjectOf(question: Warning, tables: readonly string[]): string {
  const { name = "" } = question;
  if (!isAboutTable(question) || tables.includes(name)) return name;
  return name.replace(/\/.*/s, "").replace(/\.[^.]*$/, "");
}

/**
 * Merges two topics into one. Prefers the last two that the same setting can answer, and otherwise takes the last two.
 */
function withOneFewer(topics: readonly Topic[]): readonly Topic[] {
  const kindOf = (topic: Topic): string => (isAboutTable(topic[0]) ? "tables" : settingsOf(topic).join("\n"));
  const [alike] = [...grouped(topics, kindOf).values()].sort((one, other) => other.length - one.length);
  const [kept, added] = (alike !== undefined && alike.length > 1 ? alike : topics).slice(-2);
  if (kept === undefined || added === undefined) throw new Error("two topics are needed to join them");
  return [...topics.filter((one) => one !== kept && one !== added), [...kept, ...added]];
}

function joinedQuestion(topic: Topic): Warning {
  const [first] = topic;
  if (topic.length === 1) return first;
  const others = [...new Set(topic.map(({ name }) => name))].slice(1);
  const more = ` (also undecided: ${others.join(", ")})`;
  return {
    ...first,
    harms: HARM_IDS.filter((harm) => topic.some(({ harms }) => harms?.includes(harm))),
    message: first.message + (others.length === 0 ? "" : more),
    choices: joinedChoices(topic),
    joins: [...topic],
  };
}
