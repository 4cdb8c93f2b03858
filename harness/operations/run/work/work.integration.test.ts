/** Faults in the jobs of a real service with a worker beside it. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = `exec ${process.execPath} ${join(import.meta.dirname, "../../../dev/testing/worker-server.js")}`;
const WORK = { comesBackMs: 1_500, several: ["payer"] };

async function run(defect: string, only: string, work?: object, role = "api") {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-work-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const request = { method: "POST", path: "/orders", body: { amount: 1999, reference: "${operation}" } };
  await writeTargetFolder(folder, {
    start: {
      migrate: `${SERVER} migrate`,
      command: `${SERVER} ${role}`,
      beside: role === "api" ? { payer: `${SERVER} worker` } : {},
      env: { PORT: "${port}", DATABASE_URL: "${postgres}", DEFECT: defect },
    },
    operations: { create: { request, success: [201], outcome: ["/amount"] } },
    contract: "neutral",
    effects: undefined,
    tables: { undecided: "inconclusive" },
    work,
  });
  const reports = join(folder, "reports");
  const { stdout, stderr } = await idemproof([
    "run",
    folder,
    "--quick",
    "--seed",
    "7",
    "--only",
    only,
    "--report-dir",
    reports,
  ]);
  const report: Report = JSON.parse(
    await readFile(join(reports, "report.json"), "utf8").catch(() => expect.fail(stderr)),
  );
  const harms = new Set(report.invariants.flatMap(({ violations }) => violations.flatMap(({ harm }) => harm ?? [])));
  return { report, stdout, harms: [...harms] };
}

test("a correct worker passes every fault in its job", async () => {
  const ids = ["work-slow-commit", "work-statement-fails", "work-killed", "work-paused", "work-two-workers"];
  const { report, stdout } = await run("none", ids.join(), WORK);
  expect(
    report.scenarios.map(({ verdict }) => verdict),
    stdout,
  ).toEqual(ids.map(() => "pass"));
  expect(report.summary?.lost.state).toBe("held");
});

test("without a limit, the job of a killed worker is not decided, and the run asks for one", async () => {
  const { report, stdout } = await run("done-first", "work-killed,work-two-workers");
  expect(report.verdict, stdout).toBe("inconclusive");
  expect(report.summary?.lost.questions).toContain("work after the response");
  expect(stdout).toContain("work: { comesBackMs: 0 }");
  expect(report.scenarios.find(({ id }) => id === "work-two-workers")?.reasons.join()).toContain(
    "work.several: [payer]",
  );
});

test.each([
  ["done-first", "work-killed", "lost"],
  ["no-claim", "work-two-workers", "twice"],
])("the defect %s fails in %s", async (defect, scenario, harm) => {
  const { harms, stdout } = await run(defect, scenario, WORK);
  expect(harms, stdout).toEqual([harm]);
});

test("a job that names no operation is counted by time", async () => {
  const { report, stdout } = await run("none", "retry-after-answer", undefined, "unnamed");
  expect(report.verdict, stdout).toBe("pass");
  expect(report.watched?.tables).toContain("accounts");
  const broken = await run("each-retry", "retry-after-answer", undefined, "unnamed");
  expect(broken.report.verdict, broken.stdout).not.toBe("pass");
  expect(broken.stdout).toContain("accounts.balance");
});
