import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, type Ran } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";

let directory = "";
let failing: Ran;
const SHORT = ["--quick", "--seed", "7", "--rounds", "1", "--concurrency", "4"];

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-choices-"));
  failing = await runTarget("check-then-act", "before", []);
});

afterAll(() => rm(directory, { recursive: true, force: true }));

function runTarget(target: string, name: string, args: readonly string[]): Promise<Ran> {
  const report = ["--report-dir", join(directory, name)];
  const env = { GITHUB_ACTIONS: "true" };
  return idemproof(["run", target, ...SHORT, "--only", "duplicates-at-once", ...report, ...args], { env });
}

test("a service that already fails passes with its own report, and fails for what that report does not have", async () => {
  expect(failing.code).toBe(1);
  const before = join(directory, "before", "report.json");
  const again = await runTarget("check-then-act", "again", ["--known", before]);
  expect(again.stdout).toContain("no new failure, 1 known failure;");
  expect(again.code).toBe(0);
  const without = JSON.parse(await readFile(before, "utf8")) as Report;
  const passing = { ...without, verdict: "pass", causes: [], invariants: [], scenarios: [] };
  await writeFile(join(directory, "passing.json"), JSON.stringify(passing));
  const newly = await runTarget("check-then-act", "newly", ["--known", join(directory, "passing.json")]);
  expect(newly.stdout).toContain("new: at-most-one-effect in duplicates-at-once, create-order");
  expect(newly.code).toBe(1);
  expect(newly.stderr).toMatch(/^::error title=check-then-act%3A .*::2 effects of .*%0Ain duplicates-at-once/m);
  expect(again.stderr).not.toContain("::error");
  expect(await readFile(join(directory, "again", "junit.xml"), "utf8")).not.toContain("<failure");
  expect(await readFile(join(directory, "newly", "junit.xml"), "utf8")).toContain("<failure");
});

test("a repaired service names what was fixed", async () => {
  const { code, stdout } = await runTarget("reference", "fixed", ["--known", join(directory, "before", "report.json")]);
  expect(stdout).toContain("fixed: at-most-one-effect in duplicates-at-once, create-order");
  expect(code).toBe(0);
});

test("a run whose budget is spent before its first scenario is inconclusive, and names what it left out", async () => {
  const { code, stdout } = await runTarget("reference", "budget", ["--budget", "0.1s"]);
  expect(stdout).toMatch(/left out, because the time of --budget was over: duplicates-at-once/);
  expect(code).toBe(3);
});

test("a dry run counts requests and faults, and starts nothing", async () => {
  const args = ["run", "reference", "--quick", "--seed", "7", "--dry-run", "--json", "--except", "duplicates-at-once"];
  const { code, stdout, stderr } = await idemproof(args, { directory });
  const { requests, faults, scenarios } = JSON.parse(stdout) as Record<string, Record<string, number>>;
  expect(requests?.["create-order"]).toBeGreaterThan(100);
  expect(faults?.["kill-replica"]).toBeGreaterThan(0);
  expect(scenarios).not.toContain("duplicates-at-once");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
});

test.each([
  [["reference"], "orders-of-equal-requests"],
  [["targets/examples/express"], "fault-before-commit"],
  [["redis-expiry"], "store-evicts"],
  [["--url", "http://127.0.0.1:1", "--request", "POST /orders", "--body", "{}"], "client-network"],
])("a dry run of %j names %s, as a run would run it", async (target, scenario) => {
  const { stdout } = await idemproof(["run", ...target, "--dry-run", "--json", "--only", scenario]);
  expect(JSON.parse(stdout)).toMatchObject({ scenarios: [scenario], skipped: [] });
});

test.each([
  [["--budget", "soon"], "Expected a time such as 90s, 5m, or 1h."],
  [["--except", "nothing"], "--except: found nothing, expected the id of a scenario"],
  [["--only", "missing-key", "--except", "missing-key"], "--except: found every scenario that --only names"],
  [["--known", "no-such.json"], "no-such.json: the report cannot be read"],
])("run %j is a usage error in plain words", async (args, words) => {
  const { code, stderr } = await idemproof(["run", "reference", ...args, "--report-dir", join(directory, "wrong")]);
  expect(stderr).toContain(words);
  expect(code).toBe(2);
});
