// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const LONG = { timeout: 200_000 };
const [RACES, ERRORS] = ["orders-of-equal-requests", "work-statement-fails"];

test("a duplicate that sleeps through a short pause gets a longer one", LONG, async () => {
  expect((await run("impatient", "claims", RACES, 1)).stdout).toContain("✗ POST /claims");
});

test("a job is tested again with a route that gives it no key", LONG, async () => {
  const { stdout } = await run("keyless", "wages,gifts", ERRORS, 1);
  expect(stdout).toContain("✗ POST /gifts");
  expect(stdout).not.toContain("✗ POST /wages");
});

test("an installer, a trigger, a lock in memory, and a shared job keep their ticks", LONG, async () => {
  const { directory } = await run("none", "claims,wages,gifts", `${RACES},${ERRORS}`, 0);
  const report = await readFile(join(directory, "reports/latest/report.json"), "utf8");
  expect(report).toContain('"shared-job"');
  expect(report).not.toContain("too slow to run");
});

test("a route or a worker that goes around the proxy makes the run inconclusive", LONG, async () => {
  const { stdout } = await run("direct", "claims,wages", "retry-after-answer", 3);
  for (const table of ["claims", "transfers"]) expect(stdout).toContain(`${table} changed, but Idemproof saw no`);
});

async function run(bug: string, routes: string, only: string, expected: number) {
  const { start, ...rest } = studioTarget(routes, { BUG: bug, CONFIG: "${scratch}/address" }, "purse");
  const journeys = { smoke: { command: `${start.command} test` } };
  const target = { ...rest, start: { ...start, prepare: `${start.command} install`, replicas: 1 }, journeys };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  const options = ["--quick", "--no-minimise", "--only", only];
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", ...options], { directory });
  expect(code, stdout + stderr).toBe(expected);
  return { stdout, directory };
}
