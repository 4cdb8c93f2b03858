import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { load } from "../../api/index.ts";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { LIMITED_SERVER, writeLimitedTarget } from "../../dev/testing/limited-target.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { loadSchema } from "../../load/report/load-report.ts";
import { readTarget } from "../../target-file/target-file.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-load-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

function targetWith(env: Record<string, string> = {}, others = {}): Promise<string> {
  return writeLimitedTarget(join(directory, String(++count)), env, others);
}

/** Runs a load with a high `--lateness`, because a busy machine may delay the load generator. */
async function loaded(target: string, args: string) {
  const reports = join(target, "reports");
  const ran = await idemproof(["load", target, ...args.split(" "), "--lateness", "60s", "--report-dir", reports]);
  const text = await readFile(join(reports, "load.json"), "utf8").catch(() => expect.fail(ran.stderr));
  const report = loadSchema.parse(JSON.parse(text));
  return { ...ran, reports, report, violated: report.violations.map(({ invariant }) => invariant) };
}

const OVERLOAD = "--rate 80 --duration 3 --timeout 500";

// The longest tests come first.
describe.concurrent("a load", { timeout: 240_000 }, () => {
  test("finds the capacity, goes beyond it, and sees the service recover", async () => {
    const { code, report } = await loaded(
      await targetWith({ SHEDS: "yes", SLOTS: "8", WORK_MS: "200" }),
      "--duration 6",
    );
    expect(report).toMatchObject({ result: "pass", disruptions: [{ id: "overload", recovery: "recovered" }] });
    expect(code).toBe(0);
    // The lower bound is loose, because a stalled machine can only lower the rate.
    expect(report.figures.offeredRate).toBeLessThan(46);
    expect(report.figures.offeredRate).toBeGreaterThan(20);
  });

  test("passes the reference with faults", { tags: ["toxiproxy"] }, async () => {
    const reports = join(directory, "reference");
    // The next fault waits for the recovery, which is slow on a busy machine.
    const args =
      "load reference --rate 30 --duration 50 --timeout 1s --faults --seed 1 --lateness 60s --json --report-dir".split(
        " ",
      );
    const report = JSON.parse((await idemproof([...args, reports])).stdout);
    expect(report).toMatchObject({ result: "pass", reasons: [] });
    expect(report.disruptions.length).toBeGreaterThan(1);
    expect(report.total.errors).toBeGreaterThan(0);
  });

  test("passes a correct service that queues under overload", async () => {
    const { code, report, stdout } = await loaded(await targetWith(), OVERLOAD);
    expect(report).toMatchObject({ result: "pass", held: null, total: { operations: 240 } });
    expect(report.total.shed).toBeGreaterThan(50);
    expect(report.total.requests).toBeGreaterThan(300);
    expect(stdout).toMatch(
      /^Completed \d+ of 80 operations\/s .* No duplicate in 2\d\d operations, in the effects query\./,
    );
    expect(code).toBe(0);
  });

  test("exits with 4 if shed load misses a threshold", async () => {
    const { code, report } = await loaded(await targetWith({ SHEDS: "yes" }), `${OVERLOAD} --threshold shed<5%`);
    expect([code, report.reasons]).toEqual([4, [expect.stringMatching(/^shed<5%/)]]);
  });

  test("fails a service that duplicates only under overload, with evidence that check judges alike", async () => {
    const { code, report, reports } = await loaded(await targetWith({ DEFECT: "lease-ends" }), OVERLOAD);
    const { history, page, harm } = report.violations[0] ?? {};
    expect([code, harm]).toEqual([1, "twice"]);
    expect(report.headline[1]).toMatch(
      /^\d+ of \d+ operations took effect more than once, first at 80 operations\/s\.$/,
    );
    expect(await readFile(join(reports, "load.html"), "utf8")).toContain(`href="./${page}"`);
    expect((await idemproof(["check", join(reports, history ?? "")])).code).toBe(1);
  });

  test.each([
    ["loses-shed", "acknowledged-effect-exists"],
    ["keeps-claim", "every-key-resolves"],
    ["doubles-late", "at-most-one-effect"],
  ])("fails the defect %s by %s", async (DEFECT, invariant) => {
    const { code, violated } = await loaded(await targetWith({ SHEDS: "yes", DEFECT }), OVERLOAD);
    expect([code, violated]).toEqual([1, [invariant]]);
  });

  test.each([
    ["verbatim", {}, 0],
    ["verbatim", { SHEDS: "yes" }, 3],
    ["verbatim", { DEFECT: "lease-ends" }, 1],
    ["current-state", {}, 3],
  ])("without effects, passes only if the responses would show a duplicate (%s, %o)", async (body, env, exitCode) => {
    const target = await targetWith(env, {
      effects: undefined,
      tables: { undecided: "warn" },
      contract: { extends: "neutral", replay: { body } },
    });
    expect((await loaded(target, "--rate 60 --duration 2 --timeout 20s --mix duplicates=50")).code).toBe(exitCode);
  });

  test("does not take one page of the effects for lost operations", async () => {
    const { code, report } = await loaded(await targetWith({ SLOTS: "50", DEFECT: "one-page" }), OVERLOAD);
    expect([code, report.reasons]).toEqual([3, [expect.stringContaining("only a part of the rows")]]);
  });

  test("does not accuse a service whose queue is longer than its retention", async () => {
    const contract = { extends: "neutral", retentionMs: 2_000, inFlight: { answers: [409] } };
    const target = await targetWith({ DEFECT: "lease-ends", SLOTS: "1", WORK_MS: "700" }, { contract });
    const { code, report } = await loaded(target, "--stages 1s:8 --timeout 100 --mix duplicates=0");
    expect([code, report.reasons]).toEqual([3, [expect.stringContaining("longer than the retention")]]);
  });

  test("compares keys with the baseline over autocannon", async () => {
    const { code, report } = await loaded(await targetWith(), "--connections 4 --duration 2");
    expect([code, report.reasons]).toEqual([0, []]);
    expect(report.peak?.withKeys).toBeLessThan(45);
    expect(report.peak?.withoutKeys).toBeGreaterThan(45);
  });

  test("begins with a kill, measures the recovery, and names the faults that it had no time for", async () => {
    const faults = "--fault pause-replica --fault kill-replica --seed 2";
    const { code, report } = await loaded(await targetWith(), `--rate 20 --duration 12 ${faults}`);
    expect(report.notes).toContainEqual(expect.stringContaining("no time for the fault pause-replica."));
    expect(report.disruptions[0]).toMatchObject({ id: "kill-replica", recovery: "recovered" });
    expect(code).not.toBe(0);
  });

  test("reports what ran after Ctrl-C", async () => {
    const target = await targetWith();
    const args = ["load", target, "--rate", "20", "--duration", "1h", "--verbose", "--report-dir", target];
    const child = spawn(process.execPath, [join(import.meta.dirname, "..", "main.js"), ...args]);
    child.stdout.resume();
    child.stderr.on("data", (text) => /^[2-9] s .* p99 .* errors/m.test(text) && !child.killed && child.kill("SIGINT"));
    expect(await once(child, "close")).toEqual([130, null]);
    const report = JSON.parse(await readFile(join(target, "load.json"), "utf8"));
    expect(report).toMatchObject({ result: "inconclusive", ending: "interrupted", judged: { gaps: [] } });
    expect(report.judged.operations).toBeGreaterThan(20);
  });

  test("runs through the API", async () => {
    const target = await targetWith();
    const stages = [
      { durationMs: 1_000, rate: 10 },
      { durationMs: 1_000, rate: 30 },
    ];
    const report = await load(target, { stages, latenessMs: 60_000, cwd: target });
    expect(report).toMatchObject({ passed: true, total: { operations: 30 } });
    const thresholds = ["rate > baseline + 500%"];
    const again = { stages, latenessMs: 60_000, cwd: target, thresholds, reportDir: report.reportDir };
    const compared = await load(target, { ...again, baseline: report.reportDir });
    // Other tests may keep the machine so busy that a missed limit proves nothing.
    const wasBusy = compared.reasons.some((reason) => reason.includes("other processes used"));
    expect(compared).toMatchObject({
      result: wasBusy ? "inconclusive" : "missed",
      reasons: [expect.stringMatching(/^rate > baseline \+ 500%.*the baseline has/)],
      baseline: { before: { startedAt: report.startedAt }, file: expect.stringMatching(/load-baseline\.json$/) },
    });
    await expect(load(target, { faults: ["kill"] })).rejects.toThrow("kill-replica");
  });

  test("without watching tables, finds the table of effects if the target file names none", async () => {
    const { file, directory: cwd } = await readTarget(join(PROJECT, "targets", "zoo", "check-then-act"));
    const { name, start, callers, operations } = file;
    const { request, success } = operations["create-order"] ?? {};
    const target = await writeTargetFolder(join(directory, "no-effects"), {
      name,
      start: { command: start?.command, env: start?.env, directory: cwd },
      callers,
      operations: { create: { request, success, outcome: ["/amount"] } },
      contract: "neutral",
      effects: undefined,
    });
    const { code, report } = await loaded(target, "--rate 20 --duration 2 --mix duplicates=50 --no-watch");
    expect(report.notes).toContainEqual(expect.stringContaining("select reference as operation from ledger"));
    expect([code, report.violations[0]?.harm]).toEqual([1, "twice"]);
  });

  test("reads only its own rows of a table that earlier loads have filled", async () => {
    const { file, directory: cwd } = await readTarget(join(PROJECT, "targets", "reference"));
    const { request, success } = file.operations["create-order"] ?? {};
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}", CALLERS: "alice-token=alice" };
    const sql = "select reference as operation from ledger union all select 'old-' || generate_series(1, 250000);";
    const target = await writeTargetFolder(join(directory, "full"), {
      start: { command: file.start?.command, env, directory: cwd },
      operations: { create: { request, success, outcome: ["/amount"] } },
      effects: { sql, on: "postgres" },
    });
    expect((await loaded(target, "--rate 10 --duration 1")).report).toMatchObject({ result: "pass", reasons: [] });
  });

  test("starts only the replicas that it sends to", async () => {
    // As with a lock on its data, a second instance of this service cannot start.
    const command = `mkdir \${scratch}/lock && ${LIMITED_SERVER}`;
    const start = { command, env: { PORT: "${port}", DATABASE_URL: "${postgres}" } };
    expect((await loaded(await targetWith({}, { start }), "--rate 10 --duration 1")).code).toBe(0);
  });
});
