import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { readReport } from "../reports/report-file.ts";
import { keepFailures, openFailures } from "./open-failures.ts";

const EVIDENCE = join(FIXTURES, "9567da2", "failures", "no-fingerprint", "2026-12-25T10-55-31-967Z");

test("runs of one target that end together keep each other's failures and evidence", async () => {
  const [before, directory] = [process.cwd(), await mkdtemp(join(tmpdir(), "idemproof-failures-"))];
  process.chdir(directory);
  onTestFinished(() => {
    process.chdir(before);
    return rm(directory, { recursive: true });
  });
  const report = await readReport(join(EVIDENCE, "report.json"));
  const reports = ["a", "b", "c", "d"].map((id) => ({
    ...report,
    invariants: report.invariants.map((one) => ({
      ...one,
      id: id + one.id,
      violations: one.violations.map((violation) => ({ ...violation, invariant: id + one.id })),
    })),
  }));
  await Promise.all(reports.map((one) => keepFailures(one, EVIDENCE)));
  const [list] = await openFailures();
  const runs = new Set(list?.failures.map(({ run }) => run));
  expect(runs.size).toBe(reports.length);
  expect(new Set(await readdir(list?.directory ?? ""))).toEqual(new Set([...runs, "open.json"]));
});
