/**
 * `npm run test:planted`: plants defects, and prints for each kind how many failed, asked, and passed. One that passes is
 * a failure of the judge. The arguments are target files, which get a quick run, and histories. `--seed` draws a part.
 * `--live` plants into the runs themselves, and takes only target files. `--runs` limits its runs for each target.
 */
import { spawnSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { randomOf } from "../../core/random.ts";
import { readHistory } from "../../recording/read-history.ts";
import { drawn } from "../ci/part.ts";
import { recordResult } from "../ci/results.ts";
import { plantedInto } from "./histories.ts";
import { type LiveResult, NOT_COVERED, plantLive } from "./live.ts";
import { type Planted, plantedLines } from "./planted.ts";

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");
const TARGETS = ["reference", "examples/payments", "examples/checkout", "examples/jobs/pg-boss"].map((folder) =>
  join("targets", folder, "target.yaml"),
);
/** A seed plants one in so many of the defects of single operations. */
const PART = 8;
const LIVE_TARGETS = ["examples/payments", "reference"].map((folder) => join("targets", folder, "target.yaml"));
/** The runs with a defect, for each target. A seeded part ends with the first defect that was planted. */
const LIVE_RUNS = { all: 12, part: 3 };

const { values, positionals } = parseArgs({
  options: { seed: { type: "string" }, live: { type: "boolean" }, runs: { type: "string" } },
  allowPositionals: true,
});
const seed = values.seed === undefined ? null : Number(values.seed);
const random = randomOf(seed ?? 0);
const paths = positionals.length > 0 ? positionals : seed === null ? TARGETS : drawn(TARGETS, 1, seed);

const all: Planted[] = [];
await (values.live ? plantIntoRuns() : plantIntoHistories());
process.stdout.write(`${plantedLines(all).join("\n")}\n`);

async function plantIntoHistories(): Promise<void> {
  for (const path of paths) {
    const found: Planted[] = [];
    for (const history of /\.ya?ml$/.test(path) ? historiesOf(path) : [path])
      found.push(...plantedInto(await readHistory(history), () => seed === null || random.below(PART) === 0));
    report(path, found);
  }
}

async function plantIntoRuns(): Promise<void> {
  process.stdout.write(`${NOT_COVERED}\n`);
  const isPart = seed !== null && positionals.length === 0;
  for (const target of positionals.length > 0 ? positionals : LIVE_TARGETS.slice(0, isPart ? 1 : undefined)) {
    const results = await plantLive({
      targets: [target],
      seed: seed ?? 7,
      runsMax: Number(values.runs ?? LIVE_RUNS[isPart ? "part" : "all"]),
      directory: join("reports", "latest", "planted", "live"),
      ...(isPart && { rates: ["often"], plantedMax: 1 }),
      onResult: (result) => process.stdout.write(`  ${liveLine(result)}\n`),
    });
    report(`${target}, live`, results.flatMap(asPlanted));
  }
}

function liveLine({ kind, rate, place, reaction, harmed, isProved, note }: LiveResult): string {
  const result = reaction === null ? "not planted" : `${reaction}, ${harmed} harmed, ${isProved ? "" : "not "}proved`;
  return `${kind} (${rate}) at ${place}: ${result}${note === undefined ? "" : `; ${note}`}`;
}

function asPlanted({ kind, target, place, directory, reaction, isExcused }: LiveResult): readonly Planted[] {
  if (reaction === null) return [];
  return [
    { kind, target, place, where: directory, reaction: reaction === "passes" && isExcused ? "excused" : reaction },
  ];
}

/** A run in which nothing could be planted has shown nothing. */
function report(name: string, found: readonly Planted[]): void {
  const passed = found.filter(({ reaction }) => reaction === "passes").length;
  const isRight = found.length > 0 && passed === 0;
  const line = `${name}: ${found.length} planted defects, of which ${passed} passed`;
  process.stdout.write(`${isRight ? "✓" : "✗"} ${line}\n`);
  recordResult(isRight ? "passed" : "failed", line);
  if (!isRight) process.exitCode = 1;
  all.push(...found);
}

/** One for each part of the file. */
function historiesOf(target: string): readonly string[] {
  const folder = join("reports", "latest", "planted", target.replaceAll(/\W+/g, "-"));
  rmSync(folder, { recursive: true, force: true });
  const args = [MAIN, "run", target, "--quick", "--seed", String(seed ?? 7), "--report-dir", folder];
  const { status } = spawnSync(process.execPath, args, { stdio: ["ignore", "ignore", "inherit"] });
  if (![0, 1, 3].includes(status ?? -1)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return files.filter((file) => file.endsWith("history.ndjson")).map((file) => join(folder, file));
}
