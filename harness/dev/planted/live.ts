/**
 * Plants defects into live runs of correct targets. Unlike a defect in a history, such a defect also tests the sender and
 * the watchers. Each target first has a clean run, which shows the places and what the target fails by itself.
 */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { type Random, randomOf } from "../../core/random.ts";
import { runProcess } from "../testing/command.ts";
import { LIVE_KINDS, type LivePlant, placeText, RATES, type Rate } from "./live-plant.ts";
import { type LiveOutcome, type LiveRun, notPlanted, outcomeOf } from "./live-reaction.ts";

export interface LiveOptions {
  /** Target files. */
  readonly targets: readonly string[];
  readonly seed: number;
  /** Limit for the runs with a defect, of each target. The clean run comes on top. */
  readonly runsMax: number;
  /** A target is done when this many of its defects were planted. Default: no limit. */
  readonly plantedMax?: number;
  /** Gets one folder for each run, with its history, its plant, and the evidence. */
  readonly directory: string;
  /** Default: all. `in-faults` needs a faulty environment, which makes the clean run longer too. */
  readonly rates?: readonly Rate[];
  readonly onResult?: (result: LiveResult) => void;
}

export interface LiveResult extends LiveOutcome, Pick<LivePlant, "kind" | "rate"> {
  readonly target: string;
  /** Such as `insert ledger`, or `call POST /send at mail`. */
  readonly place: string;
  readonly directory: string;
}

export const NOT_COVERED =
  "Live defects do not cover MySQL, SQLite, Redis, compose stacks, groups, the old processor, forwarded calls, " +
  "pipelined statements, or writes and calls that name no operation by its marker or key.";

const RUN = join(import.meta.dirname, "live-run.js");
/** Single requests, retries, and a race. A correct service executes each of their operations once. */
const SCENARIOS = ["retry-after-answer", "distinct-keys-at-once", "duplicates-at-once"];
const FAULT_SCENARIOS = ["fault-before-commit"];
/** Each scenario has more chances than this. */
const SKIPS_MAX = 3;

/** Throws if a clean run gives no report, or shows no place. */
export async function plantLive(options: LiveOptions): Promise<readonly LiveResult[]> {
  const { seed, runsMax, plantedMax = Infinity, rates = RATES } = options;
  const results: LiveResult[] = [];
  for (const target of options.targets) {
    const folderOf = (name: string): string => join(options.directory, basename(dirname(resolve(target))), name);
    const clean = await runWith(null, target, folderOf("clean"), options);
    if (typeof clean === "string") throw new Error(`the clean run of ${target} gave no report: ${clean}`);
    const plants = drawn(clean, rates, randomOf(seed).fork(clean.report.target)).slice(0, runsMax);
    if (plants.length === 0) throw new Error(`found no place for a defect in ${target}. ${NOT_COVERED}`);
    let planted = 0;
    for (const [index, plant] of plants.entries()) {
      const { kind, rate } = plant;
      const directory = folderOf(`${index + 1}-${kind}-${rate}`);
      const run = await runWith(plant, target, directory, options);
      const outcome = typeof run === "string" ? notPlanted(`the run gave no report: ${run}`) : outcomeOf(run, clean);
      const result = { ...outcome, kind, rate, target: clean.report.target, place: placeText(plant.place), directory };
      results.push(result);
      options.onResult?.(result);
      if (result.reaction !== null) planted += 1;
      if (planted === plantedMax) break;
    }
  }
  return results;
}

/** The kinds take turns, and so do the rates, so that a few runs try many of them. */
function drawn({ evidence }: LiveRun, rates: readonly Rate[], random: Random): readonly LivePlant[] {
  const chances = evidence.chances.toSorted((one, other) => placeText(one.place).localeCompare(placeText(other.place)));
  const mixed = shuffled(rates, random);
  // A correct service often recovers from a hidden row, so that kind comes last.
  const kinds = shuffled(LIVE_KINDS, random).toSorted(
    (one, other) => +(one === "hidden-row") - +(other === "hidden-row"),
  );
  const ranked = kinds.flatMap((kind, kindIndex) => {
    const ofKind = shuffled(
      chances.filter((one) => one.kind === kind),
      random,
    );
    return mixed.flatMap((_, round) =>
      ofKind.map(({ place }, index) => {
        const rate = mixed[(kindIndex + index + round) % mixed.length] ?? "once";
        return { turn: round * ofKind.length + index, plant: { kind, place, rate, skips: random.below(SKIPS_MAX) } };
      }),
    );
  });
  return ranked.sort((one, other) => one.turn - other.turn).map(({ plant }) => plant);
}

function shuffled<Value>(values: readonly Value[], random: Random): readonly Value[] {
  const ranked = values.map((value) => ({ value, rank: random.next() }));
  return ranked.sort((one, other) => one.rank - other.rank).map(({ value }) => value);
}

/** A text says why the run has no report. */
async function runWith(
  plant: LivePlant | null,
  target: string,
  directory: string,
  { seed, rates = RATES }: LiveOptions,
): Promise<LiveRun | string> {
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, "plant.json"), JSON.stringify(plant));
  const [evidence, reports] = [resolve(directory, "evidence.json"), resolve(directory, "run")];
  const hasFaults = plant === null ? rates.includes("in-faults") : plant.rate === "in-faults";
  const only = [...SCENARIOS, ...(hasFaults ? FAULT_SCENARIOS : [])].join(",");
  const flags = ["--quick", "--no-minimise", "--seed", String(seed), "--only", only, "--report-dir", reports];
  const args = [RUN, evidence, JSON.stringify(plant), "run", resolve(target), ...flags];
  const { stdout, stderr } = await runProcess(process.execPath, args, {});
  await writeFile(join(directory, "output.txt"), stderr + stdout);
  const report = await readFile(join(reports, "report.json"), "utf8").catch(() => null);
  if (report === null) return stderr.trim().split("\n").at(-1) ?? "";
  return { report: JSON.parse(report), evidence: JSON.parse(await readFile(evidence, "utf8")) };
}
