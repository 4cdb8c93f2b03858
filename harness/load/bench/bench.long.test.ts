import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BenchServer, type BenchServerOptions } from "../../dev/testing/bench-server.ts";
import { idemproof, type Ran } from "../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import type { Target } from "../../model/target/target.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { bench } from "./bench.ts";
import type { BenchOptions } from "./bench-options.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { benchMarkdown } from "./report/bench-markdown.ts";
import { differencesPlot, percentilesPlot } from "./report/bench-plots.ts";
import { type BenchReport, benchSchema } from "./report/bench-report.ts";
import { benchTerminal } from "./report/bench-terminal.ts";
import type { Load } from "./schedule.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-bench-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const TIMEOUT_MS = 10_000;
const LOAD: Load = { rate: 150, durationMs: 1_200, pace: "exponential", seed: 11 };
/** Lets requests start late, because the machine may be busy. Only the lateness test uses a real limit. */
const ANY_LATENESS = 600_000_000;

async function benchOf(
  targets: readonly Target[],
  load: Partial<BenchOptions["load"]> = {},
  lateMicrosMax = ANY_LATENESS,
) {
  return bench(targets, invariants, {
    load: { ...LOAD, ...load },
    volume: { perDay: 1_000_000, retentionDays: 1, isAssumed: true },
    expired: null,
    choices: { again: true },
    thresholds: [],
    lateMicrosMax,
    timeoutMs: TIMEOUT_MS,
    directory: await mkdtemp(join(folder, "report-")),
    version: "0",
    command: "test",
    checkCommand: (history) => `check ${history}`,
    runCommand: () => "run",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined },
  });
}

async function benchWith(options: BenchServerOptions, load: Partial<Load> = {}, lateMicrosMax?: number) {
  await using server = await BenchServer.start(options);
  return await benchOf([server.target], load, lateMicrosMax);
}

function classIn({ targets }: BenchReport, name: BenchClass, target = 0) {
  const found = targets[target]?.classes.find((one) => one.class === name);
  if (found === undefined) throw new Error(`the report has no ${name}`);
  return found;
}

test("every class is measured, every request is judged, and the report matches its schema", async () => {
  // Key holders must be this slow, or on a busy machine they would finish before their duplicates arrive.
  const report = await benchWith({ slowMs: 3_000 });
  expect(report.targets[0]).toMatchObject({ verdict: "pass", comparedWith: "baseline", violations: [] });
  // An A/A test compares a target with itself. One in twenty finds a difference by chance, so ignore that reason.
  expect(report.reasons.filter((reason) => !reason.includes("A/A"))).toEqual([]);
  const classes = report.targets[0]?.classes ?? [];
  for (const { samples, strayed, unanswered, figures } of classes) {
    expect({ samples, strayed, unanswered }).toEqual({ samples: 30, strayed: 0, unanswered: 0 });
    // Only p50 is reported: p90 needs 40 samples, p99 needs 400, and p99.9 needs 10,000.
    expect(figures.map(({ quantile }) => quantile)).toEqual(["p50"]);
  }
  expect(classIn(report, "baseline").figures[0]?.difference).toBeNull();
  expect(classIn(report, "first-use").figures[0]?.difference).not.toBeNull();
  expect(report.targets[0]?.againHoldsZero).not.toBeNull();
  expect(report.targets[0]?.attempts).toBeGreaterThan(180);
  expect(report.targets[0]?.costsNote).toContain("${postgres}");
  expect(report.targets[0]?.storageNote).toBe("storage was not measured: tested names no key records (records)");
  expect(benchSchema.parse(JSON.parse(JSON.stringify(report)))).toEqual(report);
});

test("without a rate and a duration, the capacity is measured with and without keys", async () => {
  await using server = await BenchServer.start({ slowMs: 3_000 });
  const report = await benchOf([server.target], { rate: null, durationMs: null });
  const { verdict, capacity, timeline = [] } = report.targets[0] ?? {};
  expect(verdict).toBe("pass");
  expect(capacity?.withoutKeys).toBeGreaterThan(0);
  expect(report.load.rate).toBeLessThanOrEqual(Math.ceil((capacity?.withKeys ?? 0) / 5));
  // The pauses between rounds are not in the charts.
  expect(timeline.filter(({ offered }) => offered === 0)).toEqual([]);
});

test("a bench fails if one operation in twenty is lost, however fast the service was", async () => {
  const report = await benchWith({ losesEvery: 20 });
  expect(report.result).toBe("fail");
  expect(report.reasons.join()).toContain("tested violates acknowledged-effect-exists");
  expect(benchTerminal(report, false)).toContain("to see the requests: check history.ndjson");
  expect(benchMarkdown(report)).toContain("to see the requests: `check history.ndjson`");
});

test("a bench fails if an effect is written a second time after the last answers", async () => {
  const report = await benchWith({ doubles: { every: 90, afterMs: 2_900 } });
  expect(report.reasons.join()).toContain("tested violates at-most-one-effect");
});

test("refused first uses count with the time that they waited, and make the bench inconclusive", async () => {
  const report = await benchWith({ refuses: { every: 15, afterMs: 500 } });
  const firstUse = classIn(report, "first-use");
  expect(firstUse).toMatchObject({ samples: 30, strayedAs: [{ status: 400 }], unmeasured: 0 });
  expect(firstUse.maxMicros).toBeGreaterThan(500_000);
  expect(report.result).toBe("inconclusive");
  expect(report.reasons.join()).toContain("got an unexpected response (400)");
});

test.each([429, 503])("load that is shed with %d is a figure, and no violation or warning", async (status) => {
  const report = await benchWith({ slowMs: 3_000, refuses: { every: 5, afterMs: 0, status } });
  const { shed = 0, strayed } = classIn(report, "first-use");
  expect(shed).toBeGreaterThan(0);
  expect(shed).toBe(strayed);
  const [target] = report.targets;
  expect(target?.verdict).toBe("pass");
  expect(target?.timeline?.some((point) => point.shed > 0)).toBe(true);
  expect(report.reasons.join()).not.toContain("first-use");
  expect(benchTerminal(report, false)).toContain(`shed (${shed} got ${status})`);
});

test("a conflict that waits until its key is free counts with the time that it waited", async () => {
  const conflict = classIn(await benchWith({ delaysConflictEvery: 10 }), "conflict");
  expect(conflict).toMatchObject({ strayed: expect.toSatisfy((count) => count > 0), unmeasured: 0 });
  expect(conflict.samples).toBe(30);
  expect(conflict.maxMicros).toBeGreaterThan(200_000);
});

test("a stall counts for every request that should have started during it", async () => {
  const report = await benchWith({ stalls: { atOrder: 60, ms: 1_000 } }, { durationMs: 2_500 });
  const late = report.targets[0]?.classes.flatMap(({ curve, samples }) =>
    curve.map(([share, micros]) => ({ share, micros, samples })),
  );
  expect(Math.max(...(report.targets[0]?.classes ?? []).map(({ maxMicros }) => maxMicros ?? 0))).toBeGreaterThan(
    900_000,
  );
  // The target stalled for 1 s of the 2.5 s, so a fifth of all requests waited for more than 200 ms.
  expect(late?.some(({ share, micros }) => share <= 0.85 && micros > 200_000)).toBe(true);
});

test("a request whose connection is cut counts with the whole time limit, and not as a fast one", async () => {
  const report = await benchWith({ cutsEvery: 20 });
  const cut = report.targets[0]?.classes.filter(({ unanswered }) => unanswered > 0) ?? [];
  expect(cut.length).toBeGreaterThan(0);
  for (const { maxMicros } of cut) expect(maxMicros).toBeGreaterThanOrEqual(TIMEOUT_MS * 1000);
  expect(report.result).toBe("inconclusive");
  expect(report.reasons.join()).toMatch(/\d+ of \d+ requests got no response, without a fault/);
});

test("a bench whose generator was late is inconclusive, and says so", async () => {
  const report = await benchWith({}, {}, 0);
  expect(report.result).toBe("inconclusive");
  expect(report.reasons[0]).toMatch(/^the generator was late: .* lower --rate$/);
});

test("a bench at a rate that the service cannot keep up with is inconclusive", async () => {
  const report = await benchWith({ oneByOneMs: 20 }, { rate: 200, durationMs: 2_000 });
  expect(report.result).toBe("inconclusive");
  expect(report.reasons.join()).toContain("the service did not keep up with 200 requests a second");
});

test("a target that pauses right before the end still kept up with the rate", async () => {
  // The pause begins 200 ms before the last request starts.
  const report = await benchWith({ stalls: { atOrder: 648, ms: 400 } }, { rate: 300, durationMs: 4_000 });
  expect(classIn(report, "first-use").maxMicros).toBeGreaterThan(200_000);
  expect(report.reasons.join()).not.toContain("did not keep up");
});

test("without a baseline, first use is compared with replay, and the report says so", async () => {
  const report = await benchWith({ hasBaseline: false });
  expect(report.targets[0]?.comparedWith).toBe("replay");
  expect(classIn(report, "baseline").left).toContain("compares first uses with replays");
  expect(classIn(report, "first-use").figures[0]?.difference).not.toBeNull();
  expect(benchTerminal(report, false)).toContain("baseline is not measured: without a key, the request got 400");
});

test("a target whose slow request is not slow is reported before the load", async () => {
  await expect(benchWith({ ignoresSlow: true })).rejects.toThrow(/with the additions of `slow` got its response after/);
});

test("a bench whose target ends during the load is inconclusive, and keeps what was measured", async () => {
  // The target exits after 100 orders, before the load ends.
  const directory = await writeTargetFolder(join(folder, "ends"), { start: { command: misbehaving("exits", 100) } });
  const report = await benchOf([await readTarget(directory)], { durationMs: 6_000, rate: 50 });
  expect(report.result).toBe("inconclusive");
  expect(report.reasons.join()).toContain("the service was lost in mid-run: replica 0 ended");
  expect(classIn(report, "first-use").samples).toBeGreaterThan(5);
});

test("a bench whose target ends after its last answer is inconclusive, too", async () => {
  const directory = await writeTargetFolder(join(folder, "leaves"), { start: { command: misbehaving("leaves", 20) } });
  const report = await benchOf([await readTarget(directory)]);
  expect(report.reasons.join()).toContain("the service was lost in mid-run: replica 0 ended");
  expect(benchTerminal(report, false)).toContain("note: tested was sent no duplicate while its key was in flight");
});

test("a bench is inconclusive if no request of a class could be sent", async () => {
  await using server = await BenchServer.start();
  const { target } = server;
  const report = await benchOf([{ ...target, contract: { ...target.contract, retentionMs: 0 } }]);
  expect(classIn(report, "replay").samples).toBe(0);
  expect(report.result).toBe("inconclusive");
  expect(report.reasons.join()).toContain("tested: no replay request was sent");
});

test("without books, the report says that effects were not checked", async () => {
  await using server = await BenchServer.start();
  const { effects: _, ...file } = server.target.file;
  const report = await benchOf([{ ...server.target, file }]);
  expect(benchTerminal(report, false)).not.toContain("no duplicate");
  const words = "tested has no `effects` in its target file, so effects were not checked";
  expect(benchTerminal(report, false)).toContain(words);
  expect(benchMarkdown(report)).toContain(words);
});

describe("two targets in one run", () => {
  let report: BenchReport;
  beforeAll(async () => {
    await using one = await BenchServer.start({ name: "one" });
    await using other = await BenchServer.start({ name: "other", hasBaseline: false });
    report = await benchOf([one.target, other.target], { rate: 300 });
  });

  test("are measured equally often, and each has its own history", () => {
    expect(classIn(report, "first-use", 0).samples).toBe(classIn(report, "first-use", 1).samples);
    expect(report.targets.map(({ history }) => history)).toEqual(["one/history.ndjson", "other/history.ndjson"]);
  });

  test("are compared side by side in the terminal and in the plots", () => {
    const terminal = benchTerminal(report, false);
    expect(terminal).toMatch(/Side by side\n +one +other\n/);
    expect(terminal).toMatch(/compared with +baseline +replay\n/);
    expect(terminal).toMatch(/first-use p50 +[\d.]+ +[\d.]+\n/);
    const text = "first-use.p50 < 5ms";
    const markdown = benchMarkdown({ ...report, thresholds: [{ text, target: "one", result: "met", reason: "" }] });
    expect(markdown).toContain("`first-use.p50 < 5ms`");
    expect(markdown).toContain("## one");
    expect(markdown).toContain("## other");
    for (const plot of [percentilesPlot(report), differencesPlot(report)]) {
      expect(plot).toMatch(/^<svg [^>]+>[\s\S]+<\/svg>\n$/);
      expect(plot).toContain("other");
      expect(plot).not.toContain("NaN");
    }
  });
});

test("two targets with the same name are a usage error", async () => {
  await using server = await BenchServer.start();
  await expect(benchOf([server.target, server.target])).rejects.toThrow("found two with the name tested");
});

describe("the command", () => {
  const ANY = ["--lateness", "600000", "--seed", "3"];
  let ran: Ran;
  beforeAll(async () => {
    const limits = [
      "--threshold",
      "first-use.commits.difference <= 1",
      "--threshold",
      "first-use.statements.difference <= 3",
    ];
    const size = ["--rate", "60", "--duration", "2"];
    ran = await idemproof([
      "bench",
      "reference",
      ...size,
      ...ANY,
      ...limits,
      "--report-dir",
      join(folder, "reference"),
    ]);
  });

  test("measures the reference with its exact costs", async () => {
    expect(ran.stderr).toContain("s left");
    expect(ran.stdout).toMatch(/✓ first-use.commits.difference <= 1 {2}reference: 1 is within the limit/);
    const report = benchSchema.parse(JSON.parse(await readFile(join(folder, "reference", "bench.json"), "utf8")));
    expect(report.targets[0]?.verdict).toBe("pass");
    expect(classIn(report, "baseline").costs).toMatchObject({ statements: 3, "round-trips": 3, commits: 1 });
    expect(classIn(report, "replay").costs).toMatchObject({
      statements: 1,
      "round-trips": 1,
      commits: 0,
      "wal-bytes": 0,
    });
    // On a busy machine the bench may find the target too slow, but nothing else.
    const ofLoad = /did not keep up|\d+ of \d+ conflict requests got an unexpected response/;
    expect(report.reasons.filter((reason) => !ofLoad.test(reason))).toEqual([]);
    expect(ran.code).toBe(report.result === "pass" ? 0 : 3);
  });

  test("finds the same statements and commits without the baseline as with it", async () => {
    const report = benchSchema.parse(JSON.parse(await readFile(join(folder, "reference", "bench.json"), "utf8")));
    expect(classIn(report, "first-use").costs).toMatchObject({
      statements: 3 + 2,
      "round-trips": 3 + 2,
      commits: 1 + 1,
    });
    expect(report.targets[0]?.price).toMatchObject({
      places: ["idempotency_keys"],
      key: { statements: 2, roundTrips: 2, commits: 1 },
      rest: { statements: 3, roundTrips: 3, commits: 1 },
    });
  });

  test("measures an operation with a setup", { timeout: 240_000 }, async () => {
    const args = ["--operation", "capture", "--rate", "40", "--duration", "1", "--report-dir", join(folder, "setup")];
    const { stdout, stderr } = await idemproof(["bench", "reference", ...args, ...ANY, "--json"]);
    const report = benchSchema.parse(JSON.parse(stdout || expect.fail(stderr)));
    expect(report.targets[0]).toMatchObject({ verdict: "pass", booksNote: null, price: { key: { statements: 2 } } });
    // First uses, replays, and conflicts share the 40 requests.
    expect(classIn(report, "first-use")).toMatchObject({ samples: 13, strayed: 0 });
  });

  test("writes its history, its figures, and its plots", async () => {
    expect((await readdir(join(folder, "reference"))).sort()).toEqual([
      "bench.html",
      "bench.json",
      "bench.md",
      "differences.svg",
      "history.ndjson",
      "logs",
      "percentiles.svg",
      "storage.svg",
    ]);
    const again = await idemproof(["check", join(folder, "reference", "history.ndjson")]);
    expect(again.code).toBe(0);
  });

  test("exits with 4 if only a threshold is missed, and with 3 if its result is unknown", async () => {
    await using server = await BenchServer.start();
    const file = join(folder, "target.yaml");
    await writeFile(file, JSON.stringify(server.file));
    const size = ["--rate", "100", "--duration", "1", "--report-dir", join(folder, "thresholds")];
    const missed = await idemproof(["bench", file, ...size, ...ANY, "--threshold", "first-use.max < 1us"]);
    expect(missed.stdout).toContain("MISSED");
    expect(missed.code).toBe(4);
    const unknown = await idemproof(["bench", file, ...size, ...ANY, "--threshold", "first-use.p99.9 < 1s"]);
    expect(unknown.stdout).toContain("p99.9 takes 10000 samples");
    expect(unknown.code).toBe(3);
  });

  test("prints what was measured even if the reports cannot be written at the end", async () => {
    await using server = await BenchServer.start();
    const file = join(folder, "blocked.yaml");
    await writeFile(file, JSON.stringify(server.file));
    const directory = join(folder, "blocked");
    const running = idemproof(["bench", file, "--rate", "100", "--duration", "1", ...ANY, "--report-dir", directory]);
    while (!existsSync(join(directory, "history.ndjson"))) await sleep(20);
    await mkdir(join(directory, "bench.json"));
    const { code, stdout, stderr } = await running;
    expect(stdout).toContain("requests checked");
    expect(stderr).toContain("the reports cannot be written to");
    expect(code).toBe(2);
  });

  test.each([
    [["--threshold", "first.p50 < 1ms"], "found the unknown class first"],
    [["--operation", "fly"], "--operation: found fly, expected an operation of the target file: create-order"],
    [["--rate", "1", "--duration", "1"], "--rate and --duration: expected at least"],
    [["--duration", "0"], "Expected a number of seconds"],
    [["--volume", "fast"], "Found fast, expected a number and a time, such as 2000000/day"],
    [["--retention", "7"], "Found 7, expected a number and a unit, such as 7d"],
    [["--expired", "-1"], "Expected a whole number from 1"],
  ])("%j is a usage error that names the mistake", async (args, words) => {
    const { code, stderr } = await idemproof(["bench", "reference", ...args, "--report-dir", join(folder, "wrong")]);
    expect(stderr).toContain(words);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(2);
  });
});
