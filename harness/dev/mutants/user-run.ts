/**
 * Runs a mutant as a user would: `init` with its smoke test, and then a quick run. If the service has no `answers` to
 * add to the target file, and no mock, `init --run` does both.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseDocument } from "yaml";
import { randomOf } from "../../core/random.ts";
import { runProcess } from "../testing/command.ts";
import { type Mutant, shuffled } from "./mutant.ts";
import { folderOf, writeProject } from "./project-folder.ts";
import { type Cells, cellsIn } from "./styles/false-ticks.ts";

/** `invalid` means that the mutant does not compile or fails its smoke test. `error` means that there is no verdict. */
export type Verdict = "pass" | "fail" | "ask" | "invalid" | "error";

export interface Judgement {
  readonly verdict: Verdict;
  /** The output line that best explains the verdict. */
  readonly line: string;
}

export interface RunOptions {
  readonly root: string;
  /** The `main.js` of the build under test. */
  readonly main: string;
  readonly seed: number;
  /** The value of `--except`. */
  readonly except?: string | undefined;
}

const VERDICTS: Readonly<Record<string, Verdict>> = { PASS: "pass", SKIP: "pass", FAIL: "fail", INCONCLUSIVE: "ask" };
/** Limits the time of a run, because a mutant may hang in each trial. */
const BUDGETS = { plain: "5m", rewritten: "15m" };

export async function runAsUser(mutant: Mutant, options: RunOptions): Promise<Judgement> {
  const { root, seed, except } = options;
  const directory = folderOf(mutant, root);
  const failure = await writeProject(mutant, root);
  if (failure !== undefined) return { verdict: "invalid", line: lineOf(failure, /^.*:\d+.*/m) };
  const judged = async (...args: readonly string[]) =>
    judgementOf((await idemproofIn(directory, options, [...args, ...limitsOf(mutant, options)])).output);
  const needsAnswers = Object.keys(mutant.service.answers).length + mocksOf(mutant.service.env).length > 0;
  if (!needsAnswers && !mutant.isRouteAlone && except === undefined) return judged(...initArguments(mutant), "--run");
  const ofInit = await initTarget(mutant, options);
  if (ofInit) return ofInit;
  const run = (...choice: readonly string[]) => judged("run", "target.yaml", "--quick", ...choice);
  if (!mutant.isRouteAlone) return except === undefined ? run() : run("--except", except);
  const routes = Object.keys(parse(readFileSync(join(directory, "smoke.routes.yaml"), "utf8"))).filter((one) =>
    one.includes(" /"),
  );
  if (mutant.harmless) return run("--route", ...shuffled(routes, randomOf(seed)).slice(0, 1));
  // Only a run of all routes shows which of them has the defect.
  const ofAll = await run();
  const blamed = routes.find((route) => ofAll.line.startsWith(`✗ ${route}:`));
  return blamed === undefined ? ofAll : run("--route", blamed);
}

/**
 * Runs `idemproof init`, and adds the settings under `answers` in `service.yaml` to the new target file. Returns a
 * verdict only if `init` fails.
 */
export async function initTarget(mutant: Mutant, options: RunOptions): Promise<Judgement | undefined> {
  const directory = folderOf(mutant, options.root);
  const { code, output } = await idemproofIn(directory, options, initArguments(mutant));
  if (code !== 0) return judgementOf(output);
  addAnswers(join(directory, "target.yaml"), mutant.service.answers);
  return undefined;
}

function initArguments({ service: { start, migrate, env } }: Mutant): readonly string[] {
  const variables = Object.entries(env).flatMap((pair) => ["--env", pair.join("=")]);
  const mocks = mocksOf(env).flatMap((name) => ["--dependency", name]);
  const flags = ["--start", start, ...(migrate ? ["--migrate", migrate] : []), ...variables, ...mocks];
  return ["init", "--yes", "--record-command", "node smoke.mjs", ...flags];
}

function mocksOf(env: Mutant["service"]["env"]): readonly string[] {
  return Object.values(env).flatMap((value) => /(?<=\$\{dependency\.)\w+/.exec(value) ?? []);
}

export function limitsOf({ original }: Mutant, { seed }: RunOptions): readonly string[] {
  return ["--bail", "--budget", BUDGETS[original ? "rewritten" : "plain"], "--seed", String(seed)];
}

/**
 * Runs Idemproof in `directory`, and writes its output to the file `log`. That file must lie outside `directory`,
 * because Idemproof watches the files there for changes.
 */
export async function idemproofIn(
  directory: string,
  { main }: RunOptions,
  args: readonly string[],
  log = `${directory}.${args[0]}.txt`,
) {
  const { code, stdout, stderr } = await runProcess(process.execPath, [main, ...args], { directory });
  writeFileSync(log, stderr + stdout);
  return { code, output: stderr + stdout };
}

/** Reads the scorecard cells from the report of the mutant's last run. The result is empty if there is no report. */
export function cellsOfRun(mutant: Mutant, root: string): Cells {
  const path = join(folderOf(mutant, root), "reports", "latest", "report.json");
  return cellsIn(existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {});
}

export function judgementOf(output: string): Judgement {
  const verdict = VERDICTS[/^(PASS|SKIP|FAIL|INCONCLUSIVE) /m.exec(output)?.[1] ?? ""];
  if (verdict)
    return { verdict, line: lineOf(output, verdict === "fail" ? /^✗.*/m : /^(question:|inconclusive|PASS).*/m) };
  // A mutant is invalid if the service's own test fails or hangs on it. For example, a mutation may move a statement
  // out of its transaction, so that the statement waits forever for a lock of that transaction.
  const [assertion] = /(?:Assertion|Timeout)Error.*|the test of the journey \S+ hangs/.exec(output) ?? [];
  return assertion
    ? { verdict: "invalid", line: assertion }
    : { verdict: "error", line: lineOf(output, /^idemproof: (?!the sandbox).*/m) };
}

function addAnswers(path: string, answers: Mutant["service"]["answers"]): void {
  // The providers of all these services honour keys.
  const target = parseDocument(readFileSync(path, "utf8").replaceAll("keyConfirmed: false", "keyConfirmed: true"));
  for (const [key, value] of Object.entries(answers)) target.setIn(key.split("."), value);
  writeFileSync(path, String(target));
}

function lineOf(output: string, pattern: RegExp): string {
  return pattern.exec(output)?.[0] ?? output.trim().split("\n").at(-1) ?? "";
}
