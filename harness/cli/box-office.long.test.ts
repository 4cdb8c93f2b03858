// @module-tag toxiproxy
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const CORRECT = join(PROJECT, "targets", "examples", "box-office");

test("the box office passes without a question", { timeout: 300_000 }, async () => {
  const args = ["run", CORRECT, "--quick", "--report-dir", await temporaryFiles({})];
  const { code, stdout, stderr } = await idemproof(args);
  expect(code, stdout + stderr).toBe(0);
  for (const id of ["once-per-object", "each-item-once", "race-ends-as-sequence", "owner-rules-hold"])
    expect(stdout).toContain(`✓ ${id}`);
});
