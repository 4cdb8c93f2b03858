/** Scripts of users call the commands and flags of earlier releases. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";

const releases: Record<string, string[]>[] = ["format-1", "9567da2"].map((release) =>
  JSON.parse(readFileSync(join(FIXTURES, release, "options.json"), "utf8")),
);

test.each([...new Set(releases.flatMap(Object.keys))])("%s has every flag that a release gave it", async (command) => {
  const words = command === "idemproof" ? [] : [command];
  const { code, stdout } = await idemproof([...words, "--help"]);
  expect(code).toBe(0);
  expect(stdout).toContain(["Usage: idemproof", ...words].join(" "));
  for (const option of releases.flatMap((release) => release[command] ?? [])) {
    const [name = "", value] = option.split(" <");
    // Two spaces end the column: the option takes no value.
    expect(stdout).toContain(`  ${name}${value === undefined ? "  " : " <"}`);
  }
});
