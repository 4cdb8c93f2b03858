// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const LIMIT = { timeout: 400_000 };
const BROKEN = { BROKEN: "1" };

async function depot(routes: string, env: Record<string, string>, only: string, files = {}) {
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify(studioTarget(routes, env, "depot")),
    ...files,
  });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", "--only", only], { directory });
  const report: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const results = Object.fromEntries((report.routes ?? []).map(({ route, result }) => [route.slice(6), result]));
  return { code: ran.code, output: ran.stdout + ran.stderr, results };
}

test("a duplicate after every third error fails with its frequency, although its SQL varies", LIMIT, async () => {
  const { code, output } = await depot("rare", BROKEN, "each-write-refused");
  expect([code, output], output).toEqual([1, expect.stringMatching(/2 of \d plays showed it/)]);
});

test("a write that comes after its trial has ended fails that trial", LIMIT, async () => {
  const { code, output } = await depot("late", BROKEN, "each-write-refused");
  expect([code, output], output).toEqual([1, expect.stringMatching(/POST \/late with .* slips, and a wait of \d+ s/)]);
});

test("a replay with another amount is a question, and a key in the body is a key", LIMIT, async () => {
  const { results, output } = await depot("replays,fields", BROKEN, "each-field-changed");
  expect(results, output).toEqual({ replays: "inconclusive", fields: "fail" });
  expect(output).toContain('journeys.smoke.volatile: ["/cents"]');
});

test(
  "the repaired routes pass beside an unreached trial, and a route of the snapshot that the test no longer sends",
  LIMIT,
  async () => {
    const snapshot = { "smoke.routes.yaml": "POST /rare: changes nothing\nlogs: []\n" };
    const { code, results, output } = await depot(
      "late,fields,moving",
      {},
      "each-write-refused,each-field-changed",
      snapshot,
    );
    expect([code, results], output).toEqual([
      3,
      { late: "pass", fields: "pass", moving: "inconclusive", rare: "inconclusive" },
    ]);
    expect(output).toContain("not reached: POST /moving with a refused write to loads");
  },
);
