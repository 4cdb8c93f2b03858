/** Merges the suggested target file lines of several questions. Lines that set the same list become one line. */
import { grouped } from "../../core/grouped.ts";
import { listItem } from "../../model/run/writes.ts";
import type { Warning } from "../reporters/questions.ts";

/** Splits a setting such as `name: [a, b]` into the text before the items, the items, and the text after them. */
const LIST = /^(.*?: \[)(.*)(\][ }]*)$/s;
const ITEM = /"(?:[^"\\]|\\.)*"|[^,\s]+/g;

export function joinedChoices(questions: readonly Warning[]): Warning["choices"] {
  const choices = questions.toSorted((one, other) => other.choices.length - one.choices.length).flatMap(choicesOf);
  return [...grouped(choices, ({ line }) => settingOf(line))].map(([setting, [{ when, line }]]) => {
    const end = LIST.exec(line)?.[3];
    if (end === undefined) return { when, line };
    const items = questions.flatMap((question) => itemsFor(setting, question));
    return { when, line: `${setting}${[...new Set(items)].join(", ")}${end}` };
  });
}

/** Returns the settings that these questions suggest, without their list items. */
export function settingsOf(questions: readonly Warning[]): readonly string[] {
  return [...new Set(questions.flatMap(choicesOf).map(({ line }) => settingOf(line)))].sort();
}

function choicesOf({ choices }: Warning): Warning["choices"] {
  return choices;
}

function settingOf(line: string): string {
  return LIST.exec(line)?.[1] ?? line;
}

/**
 * The list items that a question adds to a setting. Any `tables` list can answer a question about a table, even if the
 * question does not offer it.
 */
function itemsFor(setting: string, { name = "", choices }: Warning): readonly string[] {
  const own = choices.find(({ line }) => settingOf(line) === setting);
  if (own !== undefined) return LIST.exec(own.line)?.[2]?.match(ITEM) ?? [];
  return [setting, choices[0]?.line].every((line) => line?.startsWith("tables.")) ? [listItem(name)] : [];
}
