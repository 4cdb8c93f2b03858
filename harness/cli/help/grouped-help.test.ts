import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { COMMANDS } from "../commands.ts";
import { withGroupedHelp } from "./grouped-help.ts";
import { HELP_LAYOUTS } from "./layouts.ts";

/** A longer list no longer fits on one screen. */
const LIST_LENGTH_MAX = 16;

test("the help of run begins with the everyday options, and ends with three examples", async () => {
  const { stdout } = await idemproof(["run", "--help"]);
  expect(stdout.slice(0, stdout.indexOf("  --"))).toMatch(/\nEveryday options:\n$/);
  expect(stdout).toMatch(/\nExamples:(\n {2}# .+\n {2}npx idemproof run .+\n){3}$/);
});

test.each(COMMANDS)("the help of $name has each option once, in short lists", async ({ name, load }) => {
  const command = withGroupedHelp(await load());
  const flags = command.options.flatMap(({ long, hidden }) => (hidden ? [] : long));
  const lists = command
    .helpInformation()
    .split("\n\n")
    .map((text) => text.match(/(?<=^ {2})--[\w-]+/gm) ?? []);
  expect(lists.flat().sort()).toEqual(flags.sort());
  expect(lists.filter(({ length }) => length > LIST_LENGTH_MAX)).toEqual([]);
  expect(flags).toEqual(expect.arrayContaining(Object.values(HELP_LAYOUTS[name]?.groups ?? {}).flat()));
});

test.each(Object.values(HELP_LAYOUTS).flatMap(({ examples }) => examples))(
  "an example has valid options: %s",
  async (_, line) => {
    const [name, ...words] = (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));
    const command = await COMMANDS.find((one) => one.name === name)?.load();
    expect(command?.exitOverride().parseOptions(words).unknown).toEqual([]);
  },
);
