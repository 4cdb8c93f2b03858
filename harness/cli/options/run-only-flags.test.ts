import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { RUN_ONLY_FLAGS } from "./run-only-flags.ts";

/** A dry run sends nothing. */
const DRY_RUN = ["--url", "http://127.0.0.1:3000", "--request", "POST /orders", "--body", '{"amount":1}', "--dry-run"];

test.each([
  ["run", RUN_ONLY_FLAGS],
  ["load", []],
  ["bench", []],
])("of the flags that only run tests, the help of %s shows %j", async (name, shown) => {
  const { stdout } = await idemproof([name, "--help"]);
  expect(stdout).toContain("--url");
  expect(RUN_ONLY_FLAGS.filter((flag) => stdout.includes(flag))).toEqual(shown);
});

test.each(["load", "bench"])("%s names the given flags that only run tests in one warning", async (name) => {
  const dryRun = [name, ...DRY_RUN, "--rate", "10"];
  expect(await idemproof(dryRun)).toMatchObject({ code: 0, stderr: "" });
  expect(await idemproof([...dryRun, "--other-user", "x-user: bob", "--invalid", '{"amount":-1}'])).toMatchObject({
    code: 0,
    stderr: `idemproof: warning: \`${name}\` skips the tests of --other-user, --invalid: only \`run\` sends them\n`,
  });
});
