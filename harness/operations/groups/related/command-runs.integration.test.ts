import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import type { Report } from "../../../report/report.ts";

const PROGRAM = `${process.execPath} ${join(import.meta.dirname, "..", "..", "..", "dev", "testing", "dues-server.js")}`;
const SETUP = { due: { request: { path: "/dues", body: { note: "${operation}", amount: 1999 } } } };

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-command-runs-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function run(name: string, command: string, ...more: string[]) {
  const target = await writeTargetFolder(join(folder, name), {
    start: { command: `exec ${PROGRAM}`, env: { PORT: "${port}", DATABASE_URL: "${postgres}" }, replicas: 2 },
    operations: { payout: { setup: SETUP, command } },
    effects: undefined,
  });
  const reports = join(target, "reports");
  const ran = await idemproof(["run", target, "--no-minimise", "--report-dir", reports, ...more]);
  return { ...ran, read: (file: string) => readFile(join(reports, file), "utf8") };
}

test.concurrent("a correct command passes its interleavings and its kills, and no replica is killed", async () => {
  const { code, stdout, read } = await run("locked", `${PROGRAM} locked`, "--quick");
  expect(code, stdout).toBe(0);
  const report: Report = JSON.parse(await read("report.json"));
  expect(report.orders?.[0]?.played).toBeGreaterThan(2);
  const history = await read("history.ndjson");
  expect(history).toContain('"reason":"killed"');
  expect(history).not.toContain("kill-replica");
});

test.concurrent("a command that pays twice fails, and the report says how each of its runs ended", async () => {
  // Avoid `--quick`. On a busy machine, it would stop the failed group before its fault trials.
  const { code, stdout, read } = await run("unguarded", `${PROGRAM} unguarded`);
  expect(code, stdout).toBe(1);
  const report: Report = JSON.parse(await read("report.json"));
  const violations = report.invariants.flatMap((one) => one.violations);
  const endsAfter = (words: string) =>
    violations.find(({ message }) => message.includes(words))?.witnesses.map(({ outcome }) => outcome);
  expect(endsAfter("twice, interleaved")).toContain("exit 0");
  expect(endsAfter("a refused write")).toEqual(["exit 1", "exit 0"]);
  expect(stdout).toContain("← exit 1 (error: could not extend file");
  const events = (await read("history.ndjson"))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const { trials }: RelatedGroup = events.find(({ type }) => type === "related").group;
  const killed = trials.filter(({ fault }) => fault?.id === "kill");
  expect(killed.map(({ values }) => values["payouts"])).toEqual([3, 2, 3]);
});

test.concurrent("--bail ends a group at its first second effect, keeps its trials, and gives no tick", async () => {
  const { code, stdout, stderr, read } = await run("bailed", `${PROGRAM} unguarded`, "--quick", "--bail");
  expect(code, stdout).toBe(1);
  expect(stderr).toContain("failed: scenario scheduled-run violated each-item-once");
  expect(stdout).toMatch(/only the first \d+ trials of payout were judged/);
  expect(stdout).not.toContain("✓");
  expect(await read("history.ndjson")).not.toContain('"type":"fault"');
});

test.concurrent("a command that always fails ends the run with the end of its output", async () => {
  const { code, stdout, stderr } = await run("missing", "no-such-program", "--quick");
  expect(code).not.toBe(0);
  expect(stdout + stderr).toMatch(
    /operations.payout.command \(no-such-program\) failed without any fault \(exit 127\).*no-such-program: .*not found/s,
  );
});
