/**
 * Runs Idemproof on one generated service, and answers the questions in the report. Also reads the tally, which is the
 * service's own log of what it did.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { parse, stringify } from "yaml";
import { failingCauses } from "../../api/failures/failing-causes.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { Report } from "../../report/report.ts";
import { type Answers, answersTo, questionsOf, withAnswers } from "./answers.ts";
import type { Axes } from "./axes.ts";
import { readTally, type Tally } from "./tally.ts";
import { targetFileOf } from "./target-file.ts";

export interface Judgement {
  /** `error` means that Idemproof gave no verdict. */
  readonly verdict: "pass" | "fail" | "inconclusive" | "error";
  /** The id of the suggested repair for the first failure cause in the report. */
  readonly repair?: string | undefined;
  /** The repair of each cause that fails the run, or null for a cause without a repair. */
  readonly causes?: readonly (string | null)[];
  /** The ids of the scenarios that failed because of `causes`. */
  readonly scenarios?: readonly string[];
  readonly questions: readonly string[];
}

export interface Trial {
  readonly axes: Axes;
  readonly tally: Tally;
  readonly first: Judgement;
  /** The judgement after all questions were answered. It equals `first` if there were none. */
  readonly answered: Judgement;
  readonly answers: Answers;
  readonly seconds: number;
}

export interface TrialPlan {
  readonly axes: Axes;
  /** The absolute path of the working folder. `runTrial` empties it first. */
  readonly folder: string;
  /** The `main.js` of the build under test. */
  readonly main: string;
  /** Further options of `idemproof run`. */
  readonly options: readonly string[];
  /** If the service fails only after the answers, rerun the failed scenarios with them to minimise the failures. */
  readonly reruns?: boolean | undefined;
}

const VERDICTS: Readonly<Record<number, Judgement["verdict"]>> = { 0: "pass", 1: "fail", 3: "inconclusive" };
/** The most rounds of answers. An answer can raise a new question, but a user would not answer more often. */
const MOST_ROUNDS = 3;

export async function runTrial(plan: TrialPlan): Promise<Trial> {
  const { axes, folder, options } = plan;
  const began = performance.now();
  const tallyFolder = join(folder, "tally");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(tallyFolder, { recursive: true });
  const target = targetFileOf(`shapes-${basename(folder)}`, axes, tallyFolder, (key) => knowsKey(plan.main, key));
  writeFileSync(join(folder, "target.yaml"), target);
  const first = await judgementOf(plan, "run", ["run", targetOf(axes), "--quick", ...options]);
  const tally = readTally(tallyFolder, axes.SIDE !== "none");
  const { answered, answers } = await answer(plan, first);
  const isDue = plan.reruns && first.verdict !== "fail" && answered.verdict === "fail";
  const last = isDue ? await rerun(plan, target, answers, answered) : answered;
  return { axes, tally, first, answered: last, answers, seconds: (performance.now() - began) / 1000 };
}

/** Reruns the failed scenarios with the answers. Keeps the earlier judgement if the failure does not recur. */
async function rerun(plan: TrialPlan, target: string, answers: Answers, answered: Judgement): Promise<Judgement> {
  const file = parse(target) as { tables?: object };
  writeFileSync(join(plan.folder, "answered.yaml"), stringify({ ...file, tables: { ...file.tables, ...answers } }));
  const only = ["--only", (answered.scenarios ?? []).join()];
  const again = await judgementOf(plan, "rerun", ["run", "answered.yaml", "--quick", ...plan.options, ...only]);
  return again.verdict === "fail" ? again : answered;
}

function targetOf({ RELATED }: Axes): string {
  return RELATED === undefined ? "target.yaml" : "target.yaml#related";
}

/** Returns the shell command that repeats the run of a trial. */
export function commandOf({ axes, folder, main, options }: TrialPlan): string {
  const [program, target] = [relative("", main), relative("", join(folder, targetOf(axes)))];
  return ["node", program, "run", target, "--quick", ...options].map(shellWord).join(" ");
}

/** Deletes the large reports and histories of a trial. Keeps the target file, so that the trial can be rerun. */
export function dropReports({ folder }: TrialPlan): void {
  for (const name of ["run", "rerun", "answered", "answered.ndjson"])
    rmSync(join(folder, name), { recursive: true, force: true });
}

/** Whether a build's schema has the key. Earlier builds reject a target file with an unknown key. */
function knowsKey(main: string, key: string): boolean {
  const schema = join(dirname(main), "..", "..", "..", "harness", "target.schema.json");
  return !existsSync(schema) || readFileSync(schema, "utf8").includes(`"${key}"`);
}

async function answer(plan: TrialPlan, first: Judgement): Promise<Pick<Trial, "answered" | "answers">> {
  const asked = new Set<string>();
  let answered = first;
  for (let round = 0; round < MOST_ROUNDS; round += 1) {
    if (answered.verdict !== "inconclusive" || answered.questions.every((name) => asked.has(name))) break;
    for (const name of answered.questions) asked.add(name);
    const history = readFileSync(join(plan.folder, "run", "history.ndjson"), "utf8");
    writeFileSync(join(plan.folder, "answered.ndjson"), withAnswers(history, answersTo([...asked], plan.axes)));
    answered = await judgementOf(plan, "answered", ["check", "answered.ndjson"]);
  }
  return { answered, answers: answersTo([...asked], plan.axes) };
}

/**
 * Runs the CLI, and returns its verdict. The reports go to the folder `<name>`, and the console output to `<name>.txt`.
 */
async function judgementOf({ folder, main }: TrialPlan, name: string, args: readonly string[]): Promise<Judgement> {
  const output = openSync(join(folder, `${name}.txt`), "w");
  const child = spawn(process.execPath, [main, ...args, "--report-dir", name], {
    cwd: folder,
    stdio: ["ignore", output, output],
  });
  closeSync(output);
  const [status] = (await once(child, "exit")) as [number | null];
  const verdict = VERDICTS[status ?? -1];
  const path = join(folder, name, "report.json");
  // Require the report too, because Node.js also exits with 1 when it cannot load the program.
  if (verdict === undefined || !existsSync(path)) return { verdict: "error", questions: [] };
  const report = JSON.parse(readFileSync(path, "utf8")) as Report;
  const causes = failingCauses(report).map(({ lead }) => lead.advice?.id ?? null);
  const scenarios = [...new Set(failingCauses(report).flatMap((cause) => cause.scenarios))];
  return { verdict, causes, scenarios, repair: report.causes?.[0]?.repair, questions: questionsOf(report) };
}
