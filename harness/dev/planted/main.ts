/**
 * `npm run test:planted` plants defects, and prints for each kind how many failed, raised a question, and passed. A
 * defect that passes where the self-check promised to catch it is a bug in the judge. CONTRIBUTING.md describes the
 * arguments.
 */

import { spawnSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { randomOf } from "../../core/random.ts";
import { readHistory } from "../../history/read-history.ts";
import { drawn } from "../ci/part.ts";
import { recordResult } from "../ci/results.ts";
import { plantedInto } from "./histories.ts";
import { type LiveResult, NOT_COVERED, plantLive } from "./live.ts";
import { plantedIntoLoad } from "./loads.ts";
import { type Planted, plantedLines } from "./planted.ts";

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
const TARGETS = ["reference", "examples/payments", "examples/checkout", "examples/jobs/pg-boss"].map((folder) =>
  join("targets", folder, "target.yaml"),
);
/** With `--seed`, only one in this many single-operation defects is planted. */
const PART = 8;
/** This target writes tables, calls two dependencies, and starts quickly. */
const PAYMENTS = join("targets", "examples", "payments", "target.yaml");
const LIVE_TARGETS = [PAYMENTS, join("targets", "reference", "target.yaml")];
/** The most runs with a defect per target. `--short` stops after the first defect that was planted. */
const LIVE_RUNS = { all: 12, short: 3 };

const { values, positionals } = parseArgs({
  options: {
    seed: { type: "string" },
    live: { type: "boolean" },
    runs: { type: "string" },
    load: { type: "boolean" },
    short: { type: "boolean" },
  },
  allowPositionals: true,
});
const seed = Number(values.seed ?? 7);
const random = randomOf(seed);
const givenOr = (usual: readonly string[]): readonly string[] => (positionals.length > 0 ? positionals : usual);

const all: Planted[] = [];
if (values.short) {
  await plantIntoHistory(await plantIntoRuns(PAYMENTS));
  await plantIntoLoad(PAYMENTS);
} else if (values.live) {
  process.stdout.write(`${NOT_COVERED}\n`);
  for (const target of givenOr(LIVE_TARGETS)) await plantIntoRuns(target);
} else if (values.load) {
  for (const path of givenOr(LIVE_TARGETS)) await plantIntoLoad(path);
} else {
  for (const path of givenOr(values.seed === undefined ? TARGETS : drawn(TARGETS, 1, seed)))
    await plantIntoHistory(path);
}
process.stdout.write(`${plantedLines(all).join("\n")}\n`);

async function plantIntoHistory(path: string): Promise<void> {
  const isDrawn = (): boolean => values.seed === undefined || random.below(PART) === 0;
  const found: Planted[] = [];
  for (const history of /\.ya?ml$/.test(path) ? historiesOf(path) : [path])
    found.push(...plantedInto(await readHistory(history), isDrawn));
  report(path, found);
}

async function plantIntoLoad(path: string): Promise<void> {
  report(`${path}, load`, await plantedIntoLoad(path, seed));
}

/** Plants defects into live runs of `target`. Returns the path of the history of the run without a defect. */
async function plantIntoRuns(target: string): Promise<string> {
  const { short: isShort = false } = values;
  const { results, history } = await plantLive(target, {
    seed,
    isShort,
    runsMax: Number(values.runs ?? LIVE_RUNS[isShort ? "short" : "all"]),
    directory: join("reports", "latest", "planted", "live"),
    onResult: (result) => process.stdout.write(`  ${liveLine(result)}\n`),
  });
  report(`${target}, live`, results.flatMap(asPlanted));
  return history;
}

function liveLine({ kind, rate, place, reaction, harmed, isProved, note }: LiveResult): string {
  const result = reaction === null ? "not planted" : `${reaction}, ${harmed} harmed, ${isProved ? "" : "not "}proved`;
  return `${kind} (${rate}) at ${place}: ${result}${note === undefined ? "" : `; ${note}`}`;
}

function asPlanted({ kind, target, place, directory, reaction, isProved, isExcused }: LiveResult): readonly Planted[] {
  if (reaction === null) return [];
  const pass = isProved ? "passes" : isExcused ? "excused" : "unproved";
  return [{ kind, target, place, where: directory, reaction: reaction === "passes" ? pass : reaction }];
}

/** Prints and records the result. A run in which no defect could be planted proves nothing, so it fails. */
function report(name: string, found: readonly Planted[]): void {
  const passed = found.filter(({ reaction }) => reaction === "passes").length;
  const isRight = found.length > 0 && passed === 0;
  const line = `${name}: ${found.length} planted defects, of which ${passed} passed`;
  process.stdout.write(`${isRight ? "✓" : "✗"} ${line}\n`);
  recordResult(isRight ? "passed" : "failed", line);
  if (!isRight) process.exitCode = 1;
  all.push(...found);
}

/** Runs the target, and returns the path of one history for each part of the target file. */
function historiesOf(target: string): readonly string[] {
  const folder = join("reports", "latest", "planted", target.replaceAll(/\W+/g, "-"));
  rmSync(folder, { recursive: true, force: true });
  const args = [MAIN, "run", target, "--quick", "--seed", String(seed), "--report-dir", folder];
  const { status } = spawnSync(process.execPath, args, { stdio: ["ignore", "ignore", "inherit"] });
  if (![0, 1, 3].includes(status ?? -1)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return files.filter((file) => file.endsWith("history.ndjson")).map((file) => join(folder, file));
}
