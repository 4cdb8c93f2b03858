/** Reads the commands that Idemproof prints as a user's shell would, and gives them to the real parser. */
import { execFileSync } from "node:child_process";
import type { CommanderError } from "commander";
import { expect } from "vitest";
import { COMMANDS } from "../../cli/commands.ts";

/** A name that breaks each command that does not quote it. */
export const ODD_NAME = `Ann's "new" $shop; (2)`;
/** Matches a printed command. It ends at the end of the line, at a backtick, or at the two spaces before a remark. */
const PRINTED = /(?:npx idemproof|node \S*main\.js|`idemproof(?= \w+ -)) (.+?)(?= {2}|`|$)/gm;

/** Expects that `text` has commands, and that the parser takes each. Resolves to all of their arguments. */
export async function expectValidCommands(text: string): Promise<readonly string[]> {
  const lines = [...new Set([...text.matchAll(PRINTED)].map(([, line = ""]) => line))];
  expect(lines, text).not.toEqual([]);
  const all = lines.map(wordsOf);
  for (const words of all) expect.soft((await parserError(words))?.message, words.join(" ")).toBeUndefined();
  return all.flat();
}

/** Parses the arguments, and runs nothing. */
export async function parserError([name, ...words]: readonly string[]): Promise<Partial<CommanderError> | undefined> {
  const command = await COMMANDS.find((one) => one.name === name)?.load();
  if (command === undefined) return { message: `unknown command ${name}` };
  command.exitOverride().configureOutput({ writeErr: () => undefined, writeOut: () => undefined });
  return command
    .action(() => undefined)
    .parseAsync(words, { from: "user" })
    .then(
      () => undefined,
      (error: CommanderError) => error,
    );
}

function wordsOf(line: string): readonly string[] {
  const printed = execFileSync("sh", ["-c", `printf '%s\\0' ${line}`], { encoding: "utf8" });
  return printed.split("\0").slice(0, -1);
}
