import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { runSummarySchema } from "../../report/run-summary-schema.ts";

test("a wrong target file is an error in JSON, and replaces the summary of an earlier pass", async () => {
  const directory = await temporaryFiles({
    "target.yaml": "nmae: shop",
    "reports/latest/summary.json": '{"format":1,"passed":true}',
  });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--json"], { directory });
  const { passed, error } = runSummarySchema.parse(JSON.parse(stdout));
  expect([passed, code, error?.exitCode]).toEqual([false, 2, 2]);
  expect(stderr).toContain(error?.message);
  expect(await readFile(join(directory, "reports/latest/summary.json"), "utf8")).toBe(stdout);
});

test("a wrong option before --json is an error in JSON", async () => {
  const { stdout } = await idemproof(["again", "--times", "often", "--json"]);
  expect(JSON.parse(stdout).error).toEqual({ exitCode: 2, message: expect.stringContaining("--times") });
});
