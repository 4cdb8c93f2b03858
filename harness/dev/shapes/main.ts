/**
 * `npm run test:shapes` generates services, and runs Idemproof on each. It compares each verdict with the service's
 * tally, which is its own log of what it really did.
 */
import { writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { recordResult } from "../ci/results.ts";
import { type Axes, axesInWords, parseAxes } from "./axes.ts";
import { draw } from "./draw.ts";
import { lineOf, totalsOf } from "./lines.ts";
import { mayRetry, mistakesOf } from "./score.ts";
import { commandOf, dropReports, runTrial, type Trial, type TrialPlan } from "./trial.ts";

interface Options {
  readonly seed: number;
  readonly count: number;
  readonly with?: Partial<Axes>;
  readonly pick?: readonly number[];
  readonly jobs: number;
  readonly only?: string;
  readonly renamed?: true;
  readonly retry?: true;
  readonly rerun?: true;
  readonly main: string;
  readonly keep?: true;
  readonly reportDir: string;
  readonly list?: true;
}

const program: Command = new Command("npm run test:shapes --")
  .option("--seed <number>", "chooses the services, and is the seed of each run", wholeNumber, 1)
  .option("--count <number>", "how many services to draw", wholeNumber, 12)
  .option("--with <axes>", "fix these axes, such as SHAPE=balance,DEFECT=none", (text) => orExit(() => parseAxes(text)))
  .option("--pick <numbers>", "run only these of the drawn services, such as 3,17", (text) =>
    text.split(",").map(wholeNumber),
  )
  .option("--jobs <number>", "how many services run at once", wholeNumber, 3)
  .option("--only <scenarios>", "run only these scenarios, separated by commas")
  .option("--renamed", "run each service under other names too")
  .option("--retry", "repeat a run once if it is inconclusive without a question")
  .option("--rerun", "if a service fails only after the answers, run it again, so that its failures are minimised")
  .option("--main <file>", "the main.js of another build", join(import.meta.dirname, "..", "..", "cli", "main.js"))
  .option("--keep", "keep the reports and histories of right results too")
  .option("--report-dir <path>", "the folder for the services and their reports", join("reports", "latest", "shapes"))
  .option("--list", "print the services, and run none")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
const options = program.parse().opts<Options>();

const waiting = orExit(() => draw(options.seed, options.count, options.with))
  .map((axes, index) => planOf(`${options.seed}-${index + 1}`, axes))
  .filter((_, index) => options.pick?.includes(index + 1) ?? true);
const trials: Trial[] = [];
let failed = 0;

if (waiting.length === 0) program.error("found no service to run, expected a larger --count");
if (options.list) {
  for (const { folder, axes } of waiting) print(basename(folder), axesInWords(axes));
} else {
  await Promise.all(Array.from({ length: Math.max(1, options.jobs) }, work));
  print(["", ...totalsOf(trials), `shapes: ${trials.length - failed} passed, ${failed} failed`].join("\n"));
  if (failed > 0) process.exitCode = 1;
}

function planOf(name: string, axes: Axes): TrialPlan {
  const only = options.only === undefined ? [] : ["--only", options.only];
  const folder = resolve(options.reportDir, name);
  const given = ["--seed", String(options.seed), ...only];
  return { axes, folder, main: resolve(options.main), options: given, reruns: options.rerun };
}

async function work(): Promise<void> {
  for (let plan = waiting.shift(); plan; plan = waiting.shift()) {
    const original = await score(plan);
    if (!options.renamed) continue;
    // Prefer table names that look like logs, because they are the most likely to change a verdict.
    const NAMES = plan.axes.NAMES === "loglike" ? "opaque" : "loglike";
    await score(planOf(`${basename(plan.folder)}-${NAMES}`, { ...plan.axes, NAMES }), original);
  }
}

async function score(plan: TrialPlan, original?: Trial): Promise<Trial> {
  const name = basename(plan.folder);
  let trial = await runTrial(plan);
  if (options.retry && mayRetry(trial)) {
    recordResult("retried", `shapes ${name}: inconclusive`);
    trial = await runTrial(plan);
  }
  const mistakes = mistakesOf(trial, original);
  const isRight = mistakes.length === 0;
  print(`${isRight ? "✓" : "✗"} ${name} ${Object.values(plan.axes).join(" ")}: ${lineOf(trial)}`);
  if (!isRight) print([...mistakes, axesInWords(plan.axes), commandOf(plan)].join("\n").replace(/^/gm, "    "));
  recordResult(isRight ? "passed" : "failed", [`shapes ${name}`, ...mistakes].join(": "));
  writeFileSync(join(plan.folder, "trial.json"), JSON.stringify(trial, null, 2));
  if (isRight && !options.keep) dropReports(plan);
  trials.push(trial);
  if (!isRight) failed += 1;
  return trial;
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("Expected a whole number.");
  return Number(text);
}

function orExit<Value>(read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    return program.error((error as Error).message);
  }
}

function print(...words: readonly string[]): void {
  process.stdout.write(`${words.join(" ")}\n`);
}
