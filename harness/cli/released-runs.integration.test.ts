/** Runs that start from the reports and open failures of earlier releases. */
import { cp, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";

const KEPT = join(FIXTURES, "9567da2");

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-second-release-"));
  await symlink(join(PROJECT, "targets"), join(directory, "targets"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test("`again` replays a failure that 9567da2 kept", async () => {
  await cp(join(KEPT, "failures"), join(directory, ".idemproof", "failures"), { recursive: true });
  const { code, stdout, stderr } = await idemproof(["again"], { directory });
  expect(stdout, stderr).toContain("failed again in 1 of 1");
  expect(code).toBe(1);
});

test("`replay` repeats an interleaving from a report of 9567da2", async () => {
  const args = [join(KEPT, "interleavings", "report.json"), "at-most-one-effect.1", "--times", "1"];
  const { stdout, stderr } = await idemproof(["replay", ...args], { directory });
  expect(stdout, stderr).toContain("failed again in 1 of 1");
});

test.each([
  ["known", "no-fingerprint", "other-payload-after-completion"],
  ["interleavings", "check-then-act", "orders-of-equal-requests"],
])("`--known` still matches the report of 9567da2 in %s", async (folder, target, scenario) => {
  const args = ["--quick", "--seed", "7", "--only", scenario, "--known", join(KEPT, folder, "report.json")];
  const { code, stdout, stderr } = await idemproof(["run", target, ...args], { directory });
  expect(stdout, stderr).toContain("every violation is in the known reports");
  expect(code).toBe(0);
});

test("a violation in a report of the first release is replayed", async () => {
  const report = join(FIXTURES, "format-1", "fail", "report.json");
  const args = ["at-most-one-effect.1", "--times", "1", "--report-dir", join(directory, "first")];
  const { stdout, stderr } = await idemproof(["replay", report, ...args]);
  expect(stdout, stderr).toMatch(/^failed again in [01] of 1$/m);
});
