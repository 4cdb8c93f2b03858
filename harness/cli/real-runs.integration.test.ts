/** Whole runs on the embedded PostgreSQL. Their scenarios need no Toxiproxy, and their verdicts depend on no race. */
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

async function run(target: string, only: string) {
  return idemproof(["run", target, "--quick", "--seed", "7", "--only", only], { directory: await temporaryFiles() });
}

test("the reference passes", async () => {
  const { code, stdout, stderr } = await run("reference", "retry-after-answer,other-payload-after-completion");
  expect(code, `${stderr}${stdout}`).toBe(0);
  expect(stdout).toContain("✓ at-most-one-effect");
});

test("the broken target no-fingerprint fails other-payload-after-completion", async () => {
  const { code, stdout, stderr } = await run("no-fingerprint", "other-payload-after-completion");
  expect(code, `${stderr}${stdout}`).toBe(1);
  expect(stdout).toContain("✗ no-replay-across-mismatch");
});
