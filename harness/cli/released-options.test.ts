/** The commands and flags of earlier releases must remain, because users' scripts call them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { COMMANDS } from "./commands.ts";

const releases: Record<string, string[]>[] = [
  "format-1",
  "9567da2",
  "2ce031bd",
  "87ffe7fe",
  "e2d76d39",
  "b8c462a7",
  "e88784bf",
  "7ec009f5",
  "e3d817d5",
  "914c096d",
].map((release) => JSON.parse(readFileSync(join(FIXTURES, release, "options.json"), "utf8")));

test.each([...new Set(releases.flatMap(Object.keys))])("%s has every flag that a release gave it", async (command) => {
  const help = await helpOf(command);
  for (const option of releases.flatMap((release) => release[command] ?? [])) {
    const [name = "", value] = option.split(" <");
    // In the help, two spaces follow an option that takes no value.
    expect(help).toContain(`  ${name}${value === undefined ? "  " : " <"}`);
  }
});

/** Loads the commands in this process, because a process for each would load their code again. */
async function helpOf(name: string): Promise<string> {
  if (name === "idemproof") return (await idemproof(["--help"])).stdout;
  const command = await COMMANDS.find((one) => one.name === name)?.load();
  expect(command?.name()).toBe(name);
  return command?.helpInformation() ?? "";
}
