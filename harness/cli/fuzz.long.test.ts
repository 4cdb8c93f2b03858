// @module-tag toxiproxy
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";

async function reportFolder() {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-fuzz-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test("fuzz shrinks a failure to numbered steps, which check and replay show again", { timeout: 400_000 }, async () => {
  const folder = await reportFolder();
  const found = await idemproof(["fuzz", "takeover-ignores-payload", "--seed", "1", "--report-dir", folder]);
  expect(found.code, found.stdout + found.stderr).toBe(1);
  expect(found.stdout).toMatch(/step 1 +send create-charge/);
  expect(found.stdout).not.toContain("step 7");
  expect((await idemproof(["check", join(folder, "history.ndjson")])).code).toBe(1);
  const report = join(folder, "report.json");
  const replayed = await idemproof([
    "again",
    report,
    "acknowledged-effect-exists.1",
    "--times",
    "2",
    "--report-dir",
    await reportFolder(),
  ]);
  expect(replayed.code, replayed.stdout + replayed.stderr).toBe(1);
});

test("fuzz does not accuse the reference", { timeout: 400_000 }, async () => {
  const fuzz = async (budget: string) =>
    idemproof(["fuzz", "reference", "--seed", "1", "--budget", budget, "--report-dir", await reportFolder()]);
  const first = await fuzz("45s");
  // A busy machine runs too few sequences for a pass. A violation exits with 1, so it gets no second run.
  const needsTime = first.code === 3 && first.stdout.includes("raise --budget");
  const { code, stdout } = needsTime ? await fuzz("150s") : first;
  expect(code, stdout).toBe(0);
});
