// @module-tag linux
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PROJECT } from "../dev/testing/command.ts";
import { leftAfter, livingOf, portsOf, TEST_RUN } from "../dev/testing/processes.ts";
import { misbehaving, writeTargetFolder } from "../dev/testing/target-folder.ts";
import { readHistory } from "../history/read-history.ts";
import { Reaper } from "./process/reaper.ts";
import { startPostgres } from "./stores/postgres/postgres.ts";

const MAIN = join(PROJECT, "dist", "harness", "cli", "main.js");
const REFERENCE = join(PROJECT, "targets", "reference");
/** Everything that a run started must be gone this long after Idemproof exits. */
const GONE_WITHIN_MS = 30_000;

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-killed-"));
  // PostgreSQL's system user must be able to reach its data directory in this folder.
  await chmod(folder, 0o755);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** A run opens its history before it sends the first request. */
const HISTORY_IS_OPEN = "the history is open";

interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** A run in a new process, with a new temporary directory, so that the test sees everything it leaves. */
class ObservedRun {
  readonly mark = randomUUID();
  readonly directory: string;
  readonly reports: string;
  readonly ended: Promise<Ended>;
  readonly #child: ChildProcess;
  stderr = "";

  constructor(directory: string, reports: string, args: readonly string[]) {
    this.directory = directory;
    this.reports = reports;
    this.#child = spawn(process.execPath, [MAIN, "run", "--report-dir", reports, ...args], {
      cwd: PROJECT,
      env: { ...process.env, TMPDIR: directory, [TEST_RUN]: this.mark },
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.stderr += text;
    });
    this.ended = new Promise((resolve) => this.#child.once("close", (code, signal) => resolve({ code, signal })));
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  history(): Promise<string> {
    return readFile(join(this.reports, "history.ndjson"), "utf8").catch(() => "");
  }

  /** Waits until the run has printed these words, or has recorded them, or has opened its history. */
  async until(words: string): Promise<void> {
    const isSo = async (): Promise<boolean> => {
      if (words === HISTORY_IS_OPEN) return existsSync(join(this.reports, "history.ndjson"));
      return this.stderr.includes(words) || (await this.history()).includes(words);
    };
    while (!(await isSo())) {
      if (this.#child.exitCode !== null) throw new Error(`the run ended before "${words}": ${this.stderr}`);
      await sleep(10);
    }
  }
}

async function start(...args: readonly string[]): Promise<ObservedRun> {
  const place = await mkdtemp(join(folder, "run-"));
  const directory = join(place, "tmp");
  await mkdir(directory);
  await chmod(place, 0o755);
  await chmod(directory, 0o755);
  return new ObservedRun(directory, join(place, "report"), args);
}

/** Ends the run with `inject`, and returns the processes, folders, and ports that it leaves behind. */
async function leftOf(run: ObservedRun, inject: () => Promise<void> | void): Promise<readonly string[]> {
  const ports = await portsOf(await livingOf(run.mark, run.directory));
  await inject();
  await run.ended;
  return leftAfter(GONE_WITHIN_MS, { mark: run.mark, directory: run.directory, ports });
}

const QUICK = ["--quick", "--only", "duplicates-at-once"];
/** The words to wait for, or "" for the start of the process, and the milliseconds after them. */
const MOMENTS: readonly (readonly [string, number])[] = [
  ...[0, 200].map((ms) => ["", ms] as const),
  ...[0, 300].map((ms) => ["starting PostgreSQL", ms] as const),
  ...[0, 150].map((ms) => ["starting the replicas", ms] as const),
  ...[0, 600].map((ms) => ["[1/1]", ms] as const),
];

describe.concurrent("a harness that is killed", () => {
  test.each(MOMENTS)("leaves nothing behind: %j + %i ms", async (words, ms) => {
    const run = await start(REFERENCE, ...QUICK);
    if (words !== "") await run.until(words);
    await sleep(ms);
    expect(await leftOf(run, () => run.kill("SIGKILL"))).toEqual([]);
  });

  test("leaves nothing behind while a replica is paused", async () => {
    const run = await start(REFERENCE, "--quick", "--only", "expired-lease");
    await run.until('"state":"injected"');
    expect(await leftOf(run, () => run.kill("SIGKILL"))).toEqual([]);
  });
});

// These tests do not time the exit. dev/benchmarks/interrupt.ts does that.
describe.concurrent("a harness that is interrupted", () => {
  test.each(["SIGINT", "SIGTERM"] as const)(
    "by %s during a run keeps its history, judges it, and exits with 130",
    async (signal) => {
      const run = await start(REFERENCE, ...QUICK);
      await run.until('"type":"released"');
      run.kill(signal);
      expect(await run.ended).toEqual({ code: 130, signal: null });
      expect(await leftAfter(0, run)).toEqual([]);
      const history = await readHistory(join(run.reports, "history.ndjson"));
      expect(history).toMatchObject({ ending: "interrupted", damage: [] });
      expect(history.attempts).toBeGreaterThan(1);
      const report = JSON.parse(await readFile(join(run.reports, "report.json"), "utf8")) as { verdict: string };
      expect(report.verdict).toBe("inconclusive");
    },
  );

  test("while a replica is paused and attempts wait for it", async () => {
    const run = await start(REFERENCE, "--quick", "--only", "expired-lease");
    await run.until('"state":"injected"');
    run.kill("SIGINT");
    expect(await run.ended).toEqual({ code: 130, signal: null });
    expect(await run.history()).toContain('"ending":"interrupted"');
  });

  test("twice does not wait after the second signal, and still leaves nothing behind", async () => {
    const run = await start(REFERENCE, ...QUICK);
    await run.until('"type":"released"');
    const left = await leftOf(run, async () => {
      run.kill("SIGINT");
      // Signals within half a second count as one.
      await sleep(600);
      run.kill("SIGINT");
    });
    expect(left).toEqual([]);
    expect([130, null]).toContain((await run.ended).code);
  });

  test.each<[string, string, object]>([
    ["initdb runs", "starting PostgreSQL", {}],
    ["prepare hangs", "running start.prepare", { prepare: "sleep 1000" }],
    [
      "the service is not ready",
      "starting the replicas",
      { command: misbehaving("silent", "start"), readyMs: 600_000 },
    ],
    ["the plain request has no answer", HISTORY_IS_OPEN, { command: misbehaving("silent") }],
  ])("while %s", async (name, words, parts) => {
    const target =
      name === "initdb runs" ? REFERENCE : await writeTargetFolder(join(folder, randomUUID()), { start: parts });
    const run = await start(target, ...QUICK);
    await run.until(words);
    await sleep(200);
    run.kill("SIGINT");
    expect(await run.ended).toEqual({ code: 130, signal: null });
    expect(run.stderr).toContain("idemproof: interrupted");
    expect(await leftAfter(0, run)).toEqual([]);
  });
});

describe.concurrent("a lab that loses a server does not accuse the service", () => {
  test("PostgreSQL killed for good", async () => {
    const run = await start(REFERENCE, ...QUICK);
    await run.until('"type":"released"');
    const found = (await livingOf(run.mark, run.directory)).filter((one) => one.command.includes("/bin/postgres -D"));
    expect(found).toHaveLength(1);
    for (const { pid } of found) process.kill(pid, "SIGKILL");
    expect(await run.ended).toEqual({ code: 3, signal: null });
    expect(await run.history()).toContain('"ending":"failed","message":"PostgreSQL ended with SIGKILL');
    const report = JSON.parse(await readFile(join(run.reports, "report.json"), "utf8")) as {
      invariants: { violations: object[] }[];
    };
    expect(report.invariants.flatMap(({ violations }) => violations)).toEqual([]);
    expect(await leftAfter(0, run)).toEqual([]);
  });

  test("a PostgreSQL server of the user that ends", async () => {
    await using reaper = new Reaper();
    const { url } = await startPostgres(reaper, folder);
    const run = await start(REFERENCE, ...QUICK, "--database", url);
    await run.until('"type":"released"');
    await reaper[Symbol.asyncDispose]();
    expect(await run.ended).toEqual({ code: 3, signal: null });
    const { host } = new URL(url);
    expect(await run.history()).toContain(
      `"ending":"failed","message":"PostgreSQL at ${host} no longer accepts connections`,
    );
  });
});
