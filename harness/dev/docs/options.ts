/** The reference of the command line, made from what `--help` prints. */
import { type Command, Help } from "commander";
import { COMMANDS } from "../../cli/commands.ts";
import { code, sentence, table, text } from "./markdown.ts";

const INTRODUCTION = `\`npx idemproof <command> --help\` prints the same. [Commands](commands.md) has examples, and the forms of times and routes.`;

interface Entry {
  readonly term: string;
  readonly meaning: string;
}

export async function optionsPage(): Promise<string> {
  const meanings = new Map<string, string>();
  const sections = ["# All commands and options", INTRODUCTION];
  for (const { name, description, load } of COMMANDS) {
    const entries = entriesOf(await load());
    const repeated = entries.filter(({ term, meaning }) => meanings.get(term) === meaning);
    const rows = entries
      .filter((one) => !repeated.includes(one))
      .map(({ term, meaning }) => [code(term), text(meaning)]);
    sections.push(`## ${code(name)}`, sentence(description.replace(/^./, (first) => first.toUpperCase())));
    if (rows.length > 0) sections.push(table(["argument or option", "meaning"], rows));
    if (repeated.length > 0)
      sections.push(
        `As last described above: ${repeated.map(({ term }) => code(term.replace(/ <.*/, ""))).join(", ")}.`,
      );
    for (const { term, meaning } of entries) meanings.set(term, meaning);
  }
  return sections.join("\n\n");
}

function entriesOf(command: Command): readonly Entry[] {
  const help = new Help();
  const options = command.options.filter(({ hidden }) => !hidden);
  return [
    ...help.visibleArguments(command).map((one) => ({ term: one.name(), meaning: help.argumentDescription(one) })),
    ...options.map((one) => ({ term: one.flags, meaning: help.optionDescription(one) })),
  ];
}
