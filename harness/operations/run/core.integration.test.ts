import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Report } from "../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../dev/testing/commit-retrying-server.js");

function operation(path: string): object {
  return { request: { method: "POST", path, body: { reference: "${operation}" } }, success: [201], outcome: [] };
}

test("with unknown promises, clients outwait Retry-After, and faults after the effect reach the second operation", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-core-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeTargetFolder(directory, {
    start: { command: `exec ${process.execPath} ${SERVER}`, env: { PORT: "${port}", DATABASE_URL: "${postgres}" } },
    operations: { safe: operation("/safe"), unsafe: operation("/unsafe") },
    contract: {
      extends: "strict",
      replay: { headers: [], marker: null },
      inFlight: { answers: "undocumented" },
      leaseMs: "undocumented",
    },
    effects: { sql: "select reference as operation from credits", on: "postgres" },
  });
  const reports = join(directory, "reports");
  const only = ["--only", "retry-while-in-flight,fault-after-commit"];
  const { code, stdout, stderr } = await idemproof([
    "run",
    directory,
    "--quick",
    ...only,
    "--json",
    "--report-dir",
    reports,
  ]);
  expect(code, stderr).toBe(1);

  const { scenarios, invariants } = JSON.parse(stdout) as Report;
  expect(scenarios.find(({ id }) => id === "retry-while-in-flight")).toMatchObject({ verdict: "pass", reasons: [] });
  const violations = invariants.find(({ id }) => id === "at-most-one-effect")?.violations ?? [];
  const keys = new Set(violations.map(({ key }) => key));
  const attempts = (await readHistory(join(reports, "history.ndjson"))).scenarios.flatMap((one) => one.attempts);
  const duplicated = attempts.flatMap(({ attempt }) => (keys.has(attempt.key) ? attempt.operation : []));
  expect([...new Set(duplicated)].sort()).toEqual([
    expect.stringContaining("unsafe effect-committed: the handler fails"),
    expect.stringContaining("unsafe effect-committed: the handler fails, twin"),
    expect.stringContaining("unsafe effect-committed: the replica is killed"),
  ]);
});
