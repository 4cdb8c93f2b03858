import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";

const SCENARIOS = "calls-one-at-a-time,same-resource-new-key,each-call-fails,declined-charge,orders-of-equal-requests";

const directory = await mkdtemp(join(tmpdir(), "idemproof-dependencies-"));
afterAll(() => rm(directory, { recursive: true, force: true }));

test("the payments example passes with faults at its calls, and `check` agrees", { timeout: 600_000 }, async () => {
  const run = ["run", "targets/examples/payments", "--quick", "--only", SCENARIOS, "--report-dir", directory];
  const { code, stdout, stderr } = await idemproof(run);
  expect(code, `${stderr}${stdout}`).toBe(0);
  const report: Report = JSON.parse(await readFile(join(directory, "report.json"), "utf8"));
  expect(report.watched?.dependencies).toEqual(["stripe", "mail"]);
  expect(report.scenarios.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
  const history = join(directory, "history.ndjson");
  const text = await readFile(history, "utf8");
  expect(text).toContain('"text":"call stripe POST /v1/payment_intents"');
  expect(text).not.toMatch(/sk_test_example|alice@example\.com/);
  expect((await idemproof(["check", history])).code).toBe(0);
});
