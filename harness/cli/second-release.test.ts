/** Users keep histories, reports, and open failures. These come from commit 9567da2. */
import { cp, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readReport } from "../api/report-file.ts";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { FIXTURES, verdictsIn } from "../dev/testing/released-files.ts";

const KEPT = join(FIXTURES, "9567da2");

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-second-release-"));
  await symlink(join(PROJECT, "targets"), join(directory, "targets"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test.each(["interleavings", "known", "client"])("the history in %s gets the verdicts of 9567da2", async (folder) => {
  const { stdout, stderr } = await idemproof(["check", join(KEPT, folder, "history.ndjson"), "--json"]);
  expect(stdout, stderr).not.toBe("");
  const before = await readReport(join(KEPT, folder, "report.json"));
  const ids = new Set(before.invariants.map(({ id }) => id));
  expect(verdictsIn(JSON.parse(stdout), ids)).toEqual(verdictsIn(before, ids));
});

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
