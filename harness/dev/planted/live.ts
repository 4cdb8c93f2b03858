/**
 * Plants defects into live runs of correct targets. Unlike a defect in a history, such a defect also tests the sender
 * and the watchers. Each target first gets a clean run, which shows where defects fit and which checks fail anyway.
 */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { type Random, randomOf } from "../../core/random.ts";
import { runProcess } from "../testing/command.ts";
import { LIVE_KINDS, type LivePlant, placeText, RATES, type Rate } from "./live-plant.ts";
import { type LiveOutcome, type LiveRun, mustFail, notPlanted, outcomeOf } from "./live-reaction.ts";

export interface LiveOptions {
  readonly seed: number;
  /** The most runs with a defect per target. The clean run does not count. */
  readonly runsMax: number;
  /** Plants only one defect, chosen from those that the clean run's self-check promises to catch. */
  readonly isShort?: boolean;
  /** The output folder. Each run gets a subfolder with its history, its defect, and the evidence. */
  readonly directory: string;
  readonly onResult?: (result: LiveResult) => void;
}

export interface LiveResult extends LiveOutcome, Pick<LivePlant, "kind" | "rate"> {
  readonly target: string;
  /** The statement or call that got the defect, such as `insert ledger` or `call POST /send at mail`. */
  readonly place: string;
  readonly directory: string;
}

export const NOT_COVERED =
  "Live defects do not cover MySQL, SQLite, Redis, compose stacks, groups, the old processor, forwarded calls, " +
  "pipelined statements, or writes and calls that name no operation by its marker or key.";

const RUN = join(import.meta.dirname, "live-run.js");
/**
 * These scenarios cover retries, single requests, and a race. In all of them, a correct service executes each operation
 * once.
 */
const SCENARIOS = ["retry-after-answer", "distinct-keys-at-once", "duplicates-at-once"];
const FAULT_SCENARIOS = ["fault-before-commit"];
/** A defect skips fewer opportunities than this. Each scenario has more, so the defect can still fire. */
const SKIPS_MAX = 3;

/** The returned `history` is the clean run's. Throws if that run gives no report, or has no place for a defect. */
export async function plantLive(
  target: string,
  options: LiveOptions,
): Promise<{ readonly results: readonly LiveResult[]; readonly history: string }> {
  const { seed, runsMax, isShort } = options;
  const folderOf = (name: string): string => join(options.directory, basename(dirname(resolve(target))), name);
  const clean = await runWith(null, target, folderOf("clean"), options);
  if (typeof clean === "string") throw new Error(`the clean run of ${target} gave no report: ${clean}`);
  const plants = drawn(clean, isShort ? ["often"] : RATES, randomOf(seed).fork(clean.report.target)).filter(
    (plant) => !isShort || mustFail(plant, clean.report),
  );
  if (plants.length === 0) throw new Error(`found no place for a defect: see ${folderOf("clean")}. ${NOT_COVERED}`);
  const results: LiveResult[] = [];
  for (const [index, plant] of plants.slice(0, runsMax).entries()) {
    const { kind, rate } = plant;
    const directory = folderOf(`${index + 1}-${kind}-${rate}`);
    const run = await runWith(plant, target, directory, options);
    const outcome = typeof run === "string" ? notPlanted(`the run gave no report: ${run}`) : outcomeOf(run, clean);
    const result = { ...outcome, kind, rate, target: clean.report.target, place: placeText(plant.place), directory };
    results.push(result);
    options.onResult?.(result);
    if (isShort && result.reaction !== null) break;
  }
  return { results, history: join(folderOf("clean"), "run", "history.ndjson") };
}

/** Orders the defects so that kinds and rates alternate. A few runs then cover many of them. */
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

/** Runs the target with the defect. If the run writes no report, returns the reason as a string. */
async function runWith(
  plant: LivePlant | null,
  target: string,
  directory: string,
  { seed, isShort }: LiveOptions,
): Promise<LiveRun | string> {
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, "plant.json"), JSON.stringify(plant));
  const [evidence, reports] = [resolve(directory, "evidence.json"), resolve(directory, "run")];
  const hasFaults = plant === null ? !isShort : plant.rate === "in-faults";
  const only = [...SCENARIOS, ...(hasFaults ? FAULT_SCENARIOS : [])].join(",");
  const flags = ["--quick", "--no-minimise", "--seed", String(seed), "--only", only, "--report-dir", reports];
  const args = [RUN, evidence, JSON.stringify(plant), "run", resolve(target), ...flags];
  const { stdout, stderr } = await runProcess(process.execPath, args, {});
  await writeFile(join(directory, "output.txt"), stderr + stdout);
  const report = await readFile(join(reports, "report.json"), "utf8").catch(() => null);
  if (report === null) return stderr.trim().split("\n").at(-1) ?? "";
  return { report: JSON.parse(report), evidence: JSON.parse(await readFile(evidence, "utf8")) };
}
