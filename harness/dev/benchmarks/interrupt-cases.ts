/** Lists the commands that `interrupt.ts` runs, and when each gets its signal. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Moment } from "../testing/interrupted-command.ts";
import { misbehaving, writeTargetFolder } from "../testing/target-folder.ts";
import { writeCheckHistory } from "./check-history.ts";

export interface Case {
  readonly name: string;
  readonly args: readonly string[];
  readonly moments: readonly Moment[];
  /** Writes the input files of the command. */
  readonly prepare?: () => Promise<unknown>;
}

const LONG = { keys: 30_000, attemptsPerKey: 10, isOverlapping: false, keysPerScenario: 5_000, doubledEvery: 0 };
const BROKEN = ["check-then-act", "--quick", "--only", "duplicates-at-once,orders-of-equal-requests"];

/** The prefix of a scenario's progress line in the output. */
const SCENARIO = "\n[";

const at = (words: string, afterMs = 0): Moment => ({ words, afterMs });
const term = (words: string, afterMs = 0): Moment => ({ words, afterMs, signal: "SIGTERM" });

/** `main` is the program to measure. `folder` is the working directory of the commands. */
export async function casesIn(folder: string, main: string): Promise<readonly Case[]> {
  const target = (name: string, parts: Parameters<typeof writeTargetFolder>[1]) =>
    writeTargetFolder(join(folder, name), parts);
  const ran = (...args: string[]) =>
    new Promise((resolve) => execFile(process.execPath, [main, ...args], { cwd: folder }, resolve));
  // After 150 requests, this service still accepts requests but no longer responds.
  const queue = await target("queue", { start: { command: misbehaving("silent", 150) } });
  const mute = await target("mute", { start: { command: misbehaving("silent") } });
  const good = await target("good", {});
  const hang = "trap '' INT TERM; sleep 600; true";
  const steps = await Promise.all(
    ["install", "migrate"].map(async (step) => ({
      name: `run, ${step} hangs`,
      args: ["run", await target(step, { start: { [step]: hang, env: { PORT: "${port}", DB: "${postgres}" } } })],
      moments: [at(`running start.${step}`, 500)],
    })),
  );
  const unready = await target("unready", { start: { command: misbehaving("silent", "start"), readyMs: 60_000 } });
  const reading = await target("reading", { effects: { command: hang } });
  const one = ["--only", "retry-after-answer"];
  const examples = join(main, "..", "..", "..", "..", "targets");
  const jobs = join(examples, "examples", "jobs", "pg-boss");
  const client = join(examples, "clients", "client.yaml");
  const longFile = join(folder, "long.ndjson");
  const long = async () => existsSync(longFile) || writeCheckHistory(longFile, LONG, 1);
  const failed = () => ran("run", ...BROKEN, "--no-minimise", "--report-dir", "failed");
  const shard = async () => {
    await ran("run", good, ...one, "--shard", "1/1", "--seed", "1", "--report-dir", "shard");
    await long();
    await cp(longFile, join(folder, "shard", "history.ndjson"));
  };
  const init = ["init", "--start", misbehaving("silent", 20), "--ready", "GET /health", "--request", "POST /orders"];
  const body = ["--body", '{"amount":1,"reference":"r"}', "--output", "proposed.yaml"];
  return [
    ...steps,
    { name: "run, never ready", args: ["run", unready], moments: [at("", 1_000), at("starting the replicas", 1_000)] },
    { name: "run, no response", args: ["run", mute], moments: [term("starting the replicas", 2_500)] },
    { name: "run, queue", args: ["run", queue], moments: [at(SCENARIO, 1_000), term(SCENARIO, 12_000)] },
    { name: "run, effects hang", args: ["run", reading, ...one], moments: [at("starting the replicas", 3_000)] },
    {
      name: "run, passing",
      args: ["run", good, ...one],
      moments: [at("waiting until the service"), at("judging"), at("stopping the servers"), at("stopping the s", 300)],
    },
    {
      name: "run, reference",
      args: ["run", "reference", "--quick"],
      moments: [at("starting PostgreSQL", 300), at("starting the replicas", 4_000), at(SCENARIO, 6_000)],
    },
    { name: "run, minimising", args: ["run", ...BROKEN], moments: [at("minimising", 500)] },
    { name: "run, jobs", args: ["run", jobs, "--quick", "--only", "work-killed"], moments: [at(SCENARIO, 3_000)] },
    { name: "explore", args: ["explore", "reference"], moments: [at(SCENARIO, 2_000)] },
    { name: "fuzz, queue", args: ["fuzz", queue], moments: [at("so far", 4_000)] },
    {
      name: "bench, queue",
      args: ["bench", queue, "--duration", "5"],
      moments: [at("s left", 2_000), at("s left", 8_000)],
    },
    { name: "bench, passing", args: ["bench", good, "--duration", "3"], moments: [at("judging")] },
    { name: "load, queue", args: ["load", queue, "--rate", "300", "--duration", "60"], moments: [at("p99", 6_000)] },
    { name: "client", args: ["client", client, "--", "sh", "-c", hang], moments: [at("[1/", 1_000)] },
    { name: "serve", args: ["serve"], moments: [at("Ctrl-C stops it")] },
    { name: "detect", args: ["detect", mute], moments: [at("checking how", 500)] },
    {
      name: "init",
      args: [...init, ...body, "--yes"],
      moments: [at("trying the requests", 1_000)],
      prepare: () => writeFile(join(folder, "package.json"), "{}"),
    },
    { name: "zoo", args: ["zoo", "--quick", "--target", "check-then-act"], moments: [at("", 12_000)] },
    { name: "matrix", args: ["matrix", queue], moments: [at("", 8_000)] },
    {
      name: "again with a report",
      args: ["again", "failed/report.json", "at-most-one-effect.1", "--times", "500"],
      moments: [at("each repeat runs", 5_000)],
      prepare: failed,
    },
    { name: "again", args: ["again"], moments: [at("", 3_000)], prepare: failed },
    { name: "check", args: ["check", "long.ndjson"], moments: [at("", 2_000), term("", 3_000)], prepare: long },
    { name: "merge", args: ["merge", "shard"], moments: [at("judging", 1_000)], prepare: shard },
    { name: "report", args: ["report", "long.ndjson"], moments: [at("", 3_000)], prepare: long },
  ];
}
