import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type LoadReport, merge, run } from "../api/index.ts";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { SHORT_SCENARIOS, switchableApi } from "../dev/testing/switchable-api.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { loadSchema } from "../load/report/load-report.ts";
import { type Report, reportSchema } from "../report/report.ts";

const RUN = ["run", "target.yaml", "--quick", "--seed", "7", "--only", SHORT_SCENARIOS.join(",")];

async function project() {
  const api = await switchableApi();
  const directory = await temporaryFiles({ "target.yaml": api.target });
  const command = (...args: string[]) => idemproof(args, { directory });
  const reportIn = async (folder: string): Promise<Report> =>
    reportSchema.parse(JSON.parse(await readFile(join(directory, folder, "report.json"), "utf8")));
  return {
    api,
    directory,
    command,
    reportIn,
    shard: (shard: string, folder: string, ...more: string[]) =>
      command(...RUN, "--shard", shard, "--report-dir", folder, ...more),
    merged: async (...args: string[]) => ({
      ...(await command("merge", ...args)),
      report: await reportIn("reports/merged"),
    }),
  };
}

function verdictsOf({ scenarios, invariants, verdict }: Report) {
  const byId = [...scenarios, ...invariants].map((one) => [one.id, one.verdict]);
  return { verdict, ...Object.fromEntries(byId) };
}

test("shards add up to the unsharded run, and merge notices one that is missing, copied, or foreign", async () => {
  const { command, shard, merged, reportIn, directory } = await project();
  expect((await command(...RUN, "--report-dir", "whole")).code).toBe(0);
  const shards = await Promise.all([1, 2, 3, 4].map((index) => shard(`${index}/4`, `shards/${index}`)));
  expect(shards.map(({ code }) => code)).toEqual([0, 0, 0, 0]);
  expect(shards[3]?.stdout).toMatch(/^SKIP {2}shard 4\/4 had nothing to check/);
  expect((await reportIn("shards/4")).verdict).toBe("skip");

  const all = await merged("shards");
  const whole = await reportIn("whole");
  expect(verdictsOf(all.report)).toEqual(verdictsOf(whole));
  expect(all).toMatchObject({ code: 0, report: { attempts: whole.attempts, shards: { count: 4, incomplete: [] } } });
  const files = await readdir(join(directory, "reports/merged"));
  expect(files.sort()).toEqual([
    "junit.xml",
    "report.html",
    "report.json",
    "report.md",
    "reproduce-replay-is-marked-1.mjs",
    "summary.json",
  ]);

  const missing = await merged("shards/1", "shards/none", "shards/3", "shards/4");
  expect(missing).toMatchObject({ code: 3, stdout: expect.stringContaining("shard 2/4 is missing") });
  expect(missing.report.scenarios.map(({ verdict }) => verdict).sort()).toEqual(["inconclusive", "pass", "pass"]);
  await writeFile(join(directory, "known.json"), JSON.stringify(missing.report));
  expect((await merged("shards/1", "shards/3", "shards/4", "--known", "known.json")).code).toBe(3);

  await cp(join(directory, "shards/2"), join(directory, "copy"), { recursive: true });
  await Promise.all([
    shard("4/4", "seed", "--seed", "8"),
    shard("5/5", "count"),
    shard("4/4", "size", "--rounds", "3"),
  ]);
  const refusals = {
    copy: "is a copy of",
    "shards/2": "is given twice",
    seed: "--seed: found 8, expected 7",
    count: "number of shards: found 5, expected 4",
    size: "--rounds: found 3, expected not given",
    whole: "Merge only whole folders that a command with --shard wrote",
    misspelt: "found no shard in misspelt",
  };
  for (const [folder, message] of Object.entries(refusals)) {
    expect(await command("merge", "shards", folder)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  }
  expect((await command("merge", "shards", "--report-dir", "shards/1")).stderr).toContain("belongs to a shard");
});

test("a later pass never hides an earlier failure, and --known of the shards still accepts it", async () => {
  const { api, command, shard, merged, directory } = await project();
  api.isBroken = true;
  expect((await shard("1/1", "shard")).code).toBe(1);
  await cp(join(directory, "shard/report.json"), join(directory, "known.json"));
  expect((await shard("1/1", "accepted", "--known", "known.json")).code).toBe(0);
  await rm(join(directory, "known.json"));
  expect(await merged("accepted")).toMatchObject({ code: 0, report: { verdict: "fail", known: { new: [] } } });
  await shard("1/1", "second");
  api.isBroken = false;
  expect((await shard("1/1", "shard")).code).toBe(0);

  const { code, stdout, report } = await merged("shard", "second");
  expect(code).toBe(1);
  expect(stdout).toContain("an earlier start of shard 1/1 failed");
  expect(report.scenarios.map(({ id }) => id)).toEqual([...SHORT_SCENARIOS].sort());
  const violation = report.invariants.flatMap(({ violations }) => violations).at(-1);
  expect(violation?.repeat).toMatch(/--seed 7 --only retry-after-answer$/);
  expect(violation?.replay).toContain(`reports/merged/report.json ${violation?.id}`);
  api.isBroken = true;
  expect((await command("again", "reports/merged/report.json", violation?.id ?? "", "--times", "1")).code).toBe(1);

  await rm(join(directory, "second/history.ndjson"));
  expect(await merged("second")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("no longer has the evidence"),
  });
  api.isBroken = false;
  await shard("1/1", "shard", "--run-name", "after the fix");
  expect((await merged("shard")).code).toBe(0);
});

test.each([
  { isBroken: false, alone: 3, afterRerun: 0 },
  { isBroken: true, alone: 1, afterRerun: 1 },
])("a killed shard of an API with isBroken $isBroken merges to $alone", async ({ isBroken, alone, afterRerun }) => {
  const { api, shard, merged, directory } = await project();
  api.isBroken = isBroken;
  // Count the requests of a complete run first. In the next run, the API leaves the last few unanswered.
  await shard("1/1", "measured");
  api.requestsMax = 2 * api.requests - 6;
  const args = [join(PROJECT, "dist/harness/cli/main.js"), ...RUN, "--shard", "1/1", "--report-dir", "shard"];
  const child = spawn(process.execPath, args, { cwd: directory, stdio: "ignore" });
  const history = () => readFile(join(directory, "shard/history.ndjson"), "utf8");
  const responses = async () => (await history()).match(/"completed".*retry-after-answer/g)?.length ?? 0;
  await expect.poll(() => api.requests, { timeout: 60_000 }).toBeGreaterThan(api.requestsMax);
  await expect.poll(responses, { timeout: 9_000 }).toBeGreaterThan(5);
  child.kill("SIGKILL");
  await once(child, "close");
  expect(await merged("shard")).toMatchObject({ code: alone, report: { shards: { incomplete: [1] } } });

  Object.assign(api, { isBroken: false, requestsMax: Infinity });
  expect((await shard("1/1", "shard")).code).toBe(0);
  expect(await merged("shard")).toMatchObject({ code: afterRerun, report: { shards: { incomplete: [] } } });
});

test("operations and deliveries are merged apart, and a shard that lacks one of them is incomplete", async () => {
  const { api, command, shard, merged, reportIn, directory } = await project();
  const paid = { webhook: "POST /hooks", id: "/id", body: { id: "${message}", note: "${operation}" } };
  await writeFile(join(directory, "target.yaml"), JSON.stringify({ ...JSON.parse(api.target), deliveries: { paid } }));
  const [whole] = await Promise.all([
    command(...RUN, "--report-dir", "whole"),
    shard("1/2", "s/1"),
    shard("2/2", "s/2"),
  ]);
  const { code, report } = await merged("s");
  expect(code).toBe(whole.code);
  expect(verdictsOf(report)).toEqual(verdictsOf(await reportIn("whole")));
  expect(verdictsOf(await reportIn("reports/merged/deliveries"))).toEqual(
    verdictsOf(await reportIn("whole/deliveries")),
  );
  await rm(join(directory, "s/1/deliveries"), { recursive: true });
  expect(await merged("s")).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/\nINCONCLUSIVE .*\n$/),
    report: { verdict: "pass", whole: { result: "inconclusive" } },
  });
  expect((await reportIn("reports/merged/deliveries")).shards?.incomplete).toEqual([1]);
});

test("shards without a seed are refused, and a name gives them one, also in the API", async () => {
  const { api, command, directory } = await project();
  const refused = await command("run", "target.yaml", "--shard", "1/2");
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("the same --run-name") });
  const options = { cwd: directory, quick: true, only: SHORT_SCENARIOS, runName: "build 12" };
  const target = JSON.parse(api.target);
  api.isBroken = true;
  const shards = await Promise.all(["1/2", { index: 2, count: 2 }].map((shard) => run(target, { ...options, shard })));
  expect(shards[0]?.seed).toBe(shards[1]?.seed);
  const folders = shards.map(({ reportDir }) => reportDir);
  const report = await merge(folders, { cwd: directory });
  expect(report).toMatchObject({ verdict: "fail", passed: false, shards: { count: 2 } });
  expect(report.invariants.flatMap(({ violations }) => violations)[0]?.repeat).toContain("await run(target");
  await expect(merge([...folders, ...folders], { cwd: directory })).rejects.toMatchObject({ code: "usage" });
});

test("the shards of a load add up, and the harm in the histories of a killed one counts", async () => {
  const { api, command, directory } = await project();
  const startAt = new Date(Date.now() + 8_000).toISOString();
  const load = ["load", "target.yaml", "--rate", "40", "--duration", "2s", "--start-at", startAt, "--lateness", "900"];
  const options = ["--mix", "duplicates=0,retries=30,mismatches=0", "--threshold", "rate > 25"];
  const shard = (index: number) => command(...load, ...options, "--shard", `${index}/2`, "--report-dir", `s/${index}`);
  const merged = async (...folders: string[]) => {
    const { code, stdout } = await command("merge", ...folders, "--json");
    return { code, report: loadSchema.parse(JSON.parse(stdout)) };
  };
  await Promise.all([shard(1), shard(2)]);
  const whole = await merged("s");
  // A busy machine can start a shard late. Then its figures are inconclusive, and its operations still count.
  expect([0, 3]).toContain(whole.code);
  expect(whole.report.total.operations + whole.report.total.notStarted).toBe(80);
  expect(await merged("s/1")).toMatchObject({
    code: 3,
    report: { reasons: expect.arrayContaining([expect.stringContaining("2/2 is missing")]) },
  });
  expect(await merge<LoadReport>(["s"], { cwd: directory })).toMatchObject({ total: whole.report.total });
  expect((await merged("s", "--baseline", "s/1")).report.baseline).toMatchObject({
    now: { startedAt: whole.report.startedAt },
    warnings: expect.arrayContaining(["the baseline is only one shard"]),
  });
  expect((await command("merge", "s", "s/2")).code).toBe(2);
  await rm(join(directory, "s/2/load.json"));
  expect((await merged("s")).code).toBe(3);

  // The API stays correct for the first requests, so that the load can begin.
  const alone = [...load.slice(0, 6), ...options, "--seed", "1", "--shard", "1/1", "--report-dir", "broken"];
  const running = command(...alone);
  await expect
    .poll(() => readdir(join(directory, "broken/windows")), { timeout: 60_000, interval: 20 })
    .not.toEqual([]);
  api.isBroken = true;
  expect((await running).code).toBe(1);
  await rm(join(directory, "broken/load.json"));
  expect(await merged("broken")).toMatchObject({ code: 1, report: { result: "fail" } });
  api.isBroken = false;
  await command(...alone);
  const { code, report } = await merged("broken");
  expect(code).toBe(1);
  expect(report.violations[0]?.history).toMatch(/^\.\.\/\.\.\/broken\/earlier-starts\/.*\/history\.ndjson$/);
});
