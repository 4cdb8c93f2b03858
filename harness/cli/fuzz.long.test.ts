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
    "replay",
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
  const { code, stdout } = await idemproof([
    "fuzz",
    "--seed",
    "1",
    "--budget",
    "45s",
    "--report-dir",
    await reportFolder(),
  ]);
  expect(code, stdout).toBe(0);
});
