/** What `idemproof run` and `run()` do: run the scenarios against each part of a target, judge, and save the reports. */

import { resolve } from "node:path";
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { Scenario } from "../model/run/scenario.ts";
import { ReportDirectory } from "../recording/report-directory.ts";
import { reportOf } from "../report/make-report.ts";
import type { Report } from "../report/report.ts";
import { outlineOf } from "../runner/outline.ts";
import type { RunSize } from "../runner/plan-context.ts";
import { type RunningEnvironments, run } from "./engine.ts";
import { type EngineChoices, engineOptionsOf } from "./engine-options.ts";
import { type FinishedRun, finish, type Observer } from "./finished-run.ts";
import { FIRST_TIMEOUT_MS } from "./fit-run.ts";
import { checkHosts } from "./hosts.ts";
import { knownReports } from "./known-reports.ts";
import { runCall, withRepeatCalls } from "./repeat-calls.ts";
import { sizeOf } from "./run-size.ts";
import { loadScenarios } from "./scenarios.ts";
import type { TargetPart, TargetParts } from "./target-parts.ts";

export interface RunChoices extends EngineChoices {
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  /** Counts from the start of the process. Each command, and each call of the API, has its own. */
  readonly budgetMs?: number | undefined;
  readonly known?: readonly string[];
  readonly failOnLimits?: boolean;
  readonly reportDir: string;
}

export interface RunObserver extends Observer {
  /** Called after a failure, while the databases and replicas still run. They stop when it has resolved. */
  readonly inspect?: (finished: FinishedRun, copies: RunningEnvironments) => Promise<void>;
}

interface Work {
  readonly scenarios: readonly Scenario[];
  readonly size: RunSize;
}

/** One for each part. After an abort, the remaining parts are missing. */
export async function runTarget(
  parts: TargetParts,
  choices: RunChoices,
  observer: RunObserver,
): Promise<readonly FinishedRun[]> {
  const work = { ...(await workOf(parts, choices)), compared: await knownReports(choices.known) };
  await using _ = await ReportDirectory.claim(resolve(choices.reportDir));
  const finished: FinishedRun[] = [];
  for (const part of parts) {
    const size = { ...work.size, scenariosUntil: endOfPart(choices, parts.length - finished.length) };
    finished.push(await runPart(part, { ...work, size }, choices, observer));
    if (observer.signal.aborted) break;
  }
  return finished;
}

/** The parts that are left share the remaining budget equally. */
function endOfPart({ budgetMs }: RunChoices, partsLeft: number): number | undefined {
  const now = performance.now();
  return budgetMs === undefined ? undefined : now + (budgetMs - now) / partsLeft;
}

/** What a run would send to each part. */
export async function outlinesOf(
  parts: TargetParts,
  choices: RunChoices,
): Promise<readonly ReturnType<typeof outlineOf>[]> {
  const { scenarios, size } = await workOf(parts, choices);
  return parts.map(({ target }) => outlineOf(target, scenarios, size));
}

/** Finds wrong choices before a folder is made. */
async function workOf(parts: TargetParts, choices: RunChoices): Promise<Work> {
  for (const { target } of parts) checkHosts(target.file, choices.allowHost ?? []);
  return {
    scenarios: await loadScenarios(choices.only, choices.except),
    size: sizeOf(choices, choices.only === undefined),
  };
}

async function runPart(
  part: TargetPart,
  { scenarios, size, compared }: Work & { readonly compared: (report: Report) => Report },
  choices: RunChoices,
  observer: RunObserver,
): Promise<FinishedRun> {
  const { signal, progress, inspect } = observer;
  const directory = resolve(choices.reportDir, part.folder ?? "");
  await using _ = part.folder === undefined ? null : await ReportDirectory.claim(directory);
  const conclude = (judgement: Judgement): Promise<FinishedRun> => {
    const found = compared(reportOf(judgement));
    const report = part.source === null ? withRepeatCalls(found, (id) => runCall(choices, size.seed, id)) : found;
    return finish({ report, judgement, directory, result: resultOf(report, choices) }, observer);
  };
  let finished: FinishedRun | undefined;
  const judgement = await run(part.target, scenarios, invariants, {
    ...engineOptionsOf(part, choices, { size, directory, signal, progress }),
    fitsExcept: choices,
    timeoutMs: choices.timeoutMs ?? FIRST_TIMEOUT_MS,
    // A target that the run did not start keeps running anyway.
    ...(inspect &&
      part.target.file.start !== undefined && {
        whileUp: async (judged, copies) => {
          finished = await conclude(judged);
          if (finished.result === "fail" && !signal.aborted) await inspect(finished, copies);
        },
      }),
  });
  return finished ?? (await conclude(judgement));
}

function resultOf({ verdict, known, limits }: Report, { failOnLimits }: RunChoices): Report["verdict"] {
  return failOnLimits && limits !== undefined ? "fail" : (known?.result ?? verdict);
}
