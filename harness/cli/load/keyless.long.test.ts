/** Tests `load` on an operation with `once`. The case "click and load" in coverage.long.test.ts tests its race. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { ticketTarget } from "../../dev/testing/ticket-target.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-once-load-"));
afterAll(() => rm(directory, { recursive: true, force: true }));

async function load(name: string, file: Readonly<Record<string, unknown>>, flags: string) {
  const folder = await writeTargetFolder(join(directory, name), file);
  const args = `--seed 7 --rate 5 --timeout 30s --lateness 60s ${flags}`.split(" ");
  const { code, stdout } = await idemproof(["load", folder, ...args, "--report-dir", join(folder, "reports")]);
  const report = (name: string) => readFile(join(folder, "reports", name), "utf8");
  expect(stdout + (await report("load.md"))).not.toMatch(/\bkeys?\b/i);
  return { code, stdout, report: JSON.parse(await report("load.json")) };
}

test("a refused repeat is a success, and no key is sent", { timeout: 200_000 }, async () => {
  const { code, stdout, report } = await load(
    "correct",
    ticketTarget("once"),
    "--duration 2 --mix duplicates=50,retries=40",
  );
  expect(code, stdout).toBe(0);
  expect(stdout).toContain("a clean repeat of sell gets 409");
  expect(report.total.requests).toBeGreaterThan(report.total.completed);
  expect(report.total.errors).toBe(0);
});

test("a repeat that is told 'already done' needs the effect", { timeout: 200_000 }, async () => {
  const { code, stdout } = await load(
    "lost",
    ticketTarget("once", "claims-first"),
    "--duration 8 --fault write-refused",
  );
  expect(code, stdout).toBe(1);
  expect(stdout).toContain("a success without an effect");
});

test("a click that fails after its mail may leave its state unfinished", { timeout: 200_000 }, async () => {
  const { code, stdout, report } = await load("mail", ticketTarget("mail"), "--duration 8 --fault write-refused");
  expect(code, stdout).toBe(0);
  expect(report.total.errors).toBeGreaterThan(0);
});
