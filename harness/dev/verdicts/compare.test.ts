import { join } from "node:path";
import { expect, test } from "vitest";
import { readReport } from "../../api/reports/report-file.ts";
import { PROJECT, runProcess } from "../testing/command.ts";
import { FIXTURES } from "../testing/released-files.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";
import { differencesBetween } from "./differences.ts";

const KEPT = join(FIXTURES, "9567da2");

function compare(...args: readonly string[]) {
  return runProcess(process.execPath, [join(import.meta.dirname, "compare.js"), ...args], {});
}

test("a build agrees with itself", async () => {
  const { code, stdout } = await compare(PROJECT, join(KEPT, "known"), join(KEPT, "client"));
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^0 of 2 histories differ/)]);
});

test("a history that cannot be judged is a difference, and a folder without one is refused", async () => {
  const folder = await temporaryFiles({ "run/history.ndjson": "no event\n" });
  expect(await compare(PROJECT, folder)).toMatchObject({ code: 1, stdout: expect.stringContaining("cannot judge it") });
  expect((await compare(PROJECT, join(folder, "none"))).code).toBe(2);
});

test("each topic that differs gets a line with what is gone and what is new", async () => {
  const before = await readReport(join(FIXTURES, "format-1", "pass", "report.json"));
  const after = await readReport(join(KEPT, "interleavings", "report.json"));
  const weakEvidence = [{ message: "", choices: [{ when: "", line: "tables.count: [quotas]" }] }];
  const causes = [{ repair: "atomic-claim", violation: "at-most-one-effect.1", consequences: [] }];
  expect(differencesBetween(before, { ...after, weakEvidence, causes })).toEqual([
    "verdict: pass -> fail",
    expect.stringMatching(/^violated invariants: \(none\) -> at-most-one-effect/),
    expect.stringMatching(/^harms: \(none\) -> twice/),
    expect.stringMatching(/^keys: \d+ exactly-once.* -> .*\d+ duplicated/),
    "open questions: (none) -> tables.count: [quotas]",
    "repairs: (none) -> atomic-claim",
  ]);
});
