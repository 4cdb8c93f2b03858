/** Whole runs on the embedded PostgreSQL. Their scenarios need no Toxiproxy, and their verdicts depend on no race. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

async function run(target: string, only: string, ...more: string[]) {
  const args = ["run", target, "--quick", "--seed", "7", "--only", only, ...more];
  return idemproof(args, { directory: await temporaryFiles() });
}

test("the reference passes", async () => {
  const { code, stdout, stderr } = await run("reference", "retry-after-answer,other-payload-after-completion");
  expect(code, `${stderr}${stdout}`).toBe(0);
  expect(stdout).toContain("✓ at-most-one-effect");
});

test.each([
  ["no-fingerprint", "other-payload-after-completion", "no-replay-across-mismatch"],
  ["check-then-act", "orders-of-equal-requests", "at-most-one-effect"],
])("the broken target %s fails %s", async (target, scenario, invariant) => {
  const outside = await temporaryFiles();
  const { code, stdout, stderr } = await run(target, scenario, "--report-dir", outside);
  expect(code, `${stderr}${stdout}`).toBe(1);
  expect(stdout).toContain(`✗ ${invariant}`);
  // The report folder is outside the working directory, so its path is absolute.
  expect(stdout).toContain(` replay ${join(outside, "report.json")} `);
});
