/**
 * Runs a mutant as a user would: `init` with its smoke test, and then a quick run. If the service has no `answers` to
 * add to the target file, `init --run` does both.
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
}

const VERDICTS: Readonly<Record<string, Verdict>> = { PASS: "pass", FAIL: "fail", INCONCLUSIVE: "ask" };
/** Limits the time of a run, because a mutant may hang in each trial. */
const BUDGETS = { plain: "5m", rewritten: "15m" };

export async function runAsUser(mutant: Mutant, { root, main, seed }: RunOptions): Promise<Judgement> {
  const { start, migrate, env, answers } = mutant.service;
  const directory = folderOf(mutant, root);
  const failure = await writeProject(mutant, root);
  if (failure !== undefined) return { verdict: "invalid", line: lineOf(failure, /^.*:\d+.*/m) };
  const idemproof = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await runProcess(process.execPath, [main, ...args], { directory });
    // Write the log outside the project folder, because a run watches the files in that folder.
    writeFileSync(`${directory}.${args[0]}.txt`, stderr + stdout);
    return { code, output: stderr + stdout };
  };

  const variables = Object.entries(env).flatMap((pair) => ["--env", pair.join("=")]);
  const mocks = Object.values(env)
    .flatMap((value) => /(?<=\$\{dependency\.)\w+/.exec(value) ?? [])
    .flatMap((name) => ["--dependency", name]);
  const flags = ["--start", start, ...(migrate ? ["--migrate", migrate] : []), ...variables, ...mocks];
  const init = ["init", "--yes", "--record-command", "node smoke.mjs", ...flags];
  const limits = ["--bail", "--budget", BUDGETS[mutant.original ? "rewritten" : "plain"], "--seed", String(seed)];
  if (Object.keys(answers).length === 0 && !mutant.isRouteAlone)
    return judgementOf((await idemproof(...init, "--run", ...limits)).output);
  const { code, output } = await idemproof(...init);
  if (code !== 0) return judgementOf(output);
  addAnswers(join(directory, "target.yaml"), answers);
  const run = async (...choice: readonly string[]) =>
    judgementOf((await idemproof("run", "target.yaml", "--quick", ...limits, ...choice)).output);
  if (!mutant.isRouteAlone) return run();
  const routes = Object.keys(parse(readFileSync(join(directory, "smoke.routes.yaml"), "utf8"))).filter((one) =>
    one.includes(" /"),
  );
  if (mutant.harmless) return run("--route", ...shuffled(routes, randomOf(seed)).slice(0, 1));
  // Only a run of all routes shows which of them has the defect.
  const ofAll = await run();
  const blamed = routes.find((route) => ofAll.line.startsWith(`✗ ${route}:`));
  return blamed === undefined ? ofAll : run("--route", blamed);
}

/** The cells of the mutant's last run. Empty if it has left no report. */
export function cellsOfRun(mutant: Mutant, root: string): Cells {
  const path = join(folderOf(mutant, root), "reports", "latest", "report.json");
  return cellsIn(existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {});
}

function judgementOf(output: string): Judgement {
  const verdict = VERDICTS[/^(PASS|FAIL|INCONCLUSIVE) /m.exec(output)?.[1] ?? ""];
  if (verdict)
    return { verdict, line: lineOf(output, verdict === "fail" ? /^✗.*/m : /^(question:|inconclusive|PASS).*/m) };
  const [assertion] = /(?:Assertion|Timeout)Error.*/.exec(output) ?? [];
  return assertion
    ? { verdict: "invalid", line: assertion }
    : { verdict: "error", line: lineOf(output, /^idemproof: (?!the sandbox).*/m) };
}

function addAnswers(path: string, answers: Mutant["service"]["answers"]): void {
  const target = parseDocument(readFileSync(path, "utf8"));
  for (const [key, value] of Object.entries(answers)) target.setIn(key.split("."), value);
  writeFileSync(path, String(target));
}

function lineOf(output: string, pattern: RegExp): string {
  return pattern.exec(output)?.[0] ?? output.trim().split("\n").at(-1) ?? "";
}
