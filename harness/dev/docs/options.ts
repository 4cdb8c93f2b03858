/** Builds the CLI reference page from the `--help` texts. An option that several commands share is described once. */
import type { Command } from "commander";
import { COMMANDS } from "../../cli/commands.ts";
import { withGroupedHelp } from "../../cli/help/grouped-help.ts";
import { grouped } from "../../core/grouped.ts";
import { code, example, sentence, table, text } from "./markdown.ts";

const INTRODUCTION = "[Commands](commands.md) explains how to write times and routes.";

interface Entry {
  /** The name of an option, such as `--seed`, or of an argument. */
  readonly name: string;
  /** The name with its parameter, such as `--seed <number>`. */
  readonly term: string;
  readonly meaning: string;
  /**
   * The default as shown in the help, such as ` (default: 10s)`, or empty. A shared option may have a different default
   * per command.
   */
  readonly defaultText: string;
}

export async function optionsPage(): Promise<string> {
  const commands = await Promise.all(COMMANDS.map(async (one) => ({ ...one, entries: entriesOf(await one.load()) })));
  const shared = sharedAmong(commands.flatMap(({ entries }) => entries));
  return [
    "# All commands and options",
    example("npx idemproof run --help", "Usage: idemproof run [options] [target]"),
    INTRODUCTION,
    "## Shared options",
    "Each command below lists the ones that it takes.",
    tableOf(shared),
    ...commands.flatMap(({ name, description, entries }) => [
      `## ${code(name)}`,
      sentence(description.replace(/^./, (first) => first.toUpperCase())),
      ...paragraphsOf(entries, shared),
    ]),
  ].join("\n\n");
}

function entriesOf(command: Command): readonly Entry[] {
  const help = withGroupedHelp(command).createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help");
  return [
    ...help.visibleArguments(command).map((one) => entryOf(one.name(), help.argumentDescription(one))),
    ...options.map((one) => entryOf(one.flags, help.optionDescription(one))),
  ];
}

function entryOf(term: string, description: string): Entry {
  const [meaning = "", defaultText = ""] = description.split(/(?= \(default: [^(]*$)/);
  return { name: term.replace(/ .*/, ""), term, meaning, defaultText: defaultText.replaceAll('"', "") };
}

/** Returns the options that mean the same in several commands, each with its most common meaning and default. */
function sharedAmong(entries: readonly Entry[]): readonly Entry[] {
  const shared = [...grouped(entries, ({ name }) => name).values()].flatMap((named) => {
    const alike = mostCommon(named, "meaning");
    return alike.length > 1 ? mostCommon(alike, "defaultText").slice(0, 1) : [];
  });
  return shared.sort((one, other) => one.name.localeCompare(other.name, "en"));
}

function mostCommon(entries: readonly Entry[], field: keyof Entry): readonly Entry[] {
  return [...grouped(entries, (one) => one[field]).values()].sort((one, other) => other.length - one.length)[0] ?? [];
}

function paragraphsOf(entries: readonly Entry[], shared: readonly Entry[]): readonly string[] {
  const sharedOf = ({ name, meaning }: Entry) => shared.find((one) => one.name === name && one.meaning === meaning);
  const own = entries.filter((one) => !sharedOf(one));
  const names = entries.filter(sharedOf).map((one) => {
    const hasOwnDefault = one.defaultText !== sharedOf(one)?.defaultText;
    return code(one.name) + (hasOwnDefault ? text(one.defaultText || " (no default)") : "");
  });
  return [
    ...(own.length > 0 ? [tableOf(own)] : []),
    ...(names.length > 0 ? [`[Shared](#shared-options): ${names.join(", ")}.`] : []),
  ];
}

function tableOf(entries: readonly Entry[]): string {
  return table(
    ["name", "meaning"],
    entries.map(({ term, meaning, defaultText }) => [code(term), text(meaning + defaultText)]),
  );
}
