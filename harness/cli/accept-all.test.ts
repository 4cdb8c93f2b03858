import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const RUNS = ["known", "interleavings"].map((folder) => join(FIXTURES, "9567da2", folder));
const [FIRST = "", SECOND = ""] = RUNS;

test("`accept all` saves the failures of several runs of operations in one file, with the reason", async () => {
  const directory = await temporaryFiles({});
  const command = (...words: string[]) => idemproof(words, { directory });
  const words = ["--report", FIRST, "--report", SECOND, "--output", "ours.json", "--reason", "PAY-12"];
  expect(await command("accept", "all", ...words)).toMatchObject({ code: 0 });
  const { failures } = JSON.parse(readFileSync(join(directory, "ours.json"), "utf8"));
  expect(new Set(failures.map(({ note }: { note?: string }) => note))).toEqual(new Set(["PAY-12"]));
  for (const run of RUNS)
    expect(await command("check", join(run, "history.ndjson"), "--known", "ours.json")).toMatchObject({ code: 0 });
});

test.each([
  [["all"], "Or add `--output known.json`"],
  [["all", "--only", "POST /orders"], "found --only with `all`"],
  [["all", "--output", "copy.json"], "--output: found the report copy.json"],
  [["all", "allowed"], "found all allowed, expected numbers"],
  [["1", "--output", "known.json"], "found --output, expected it only with `accept all`"],
  [["1", "--report", FIRST], "found a second --report"],
])("`accept` refuses %j", async (words, message) => {
  const directory = await temporaryFiles({ "copy.json": readFileSync(join(FIRST, "report.json"), "utf8") });
  const { code, stderr } = await idemproof(["accept", "--report", SECOND, ...words], { directory });
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  expect(existsSync(join(directory, "known.json"))).toBe(false);
});
