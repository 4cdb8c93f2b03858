/** Runs one target for a command that tests several. Progress messages start with the target's name. */

import { fuzzRun } from "../api/fuzz/fuzz-run.ts";
import { run } from "../api/run/engine.ts";
import { type EngineChoices, engineOptionsOf } from "../api/run/engine-options.ts";
import type { RunOptions } from "../api/run/run-options.ts";
import { progressOn } from "../api/terminal/progress.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import type { RouteChoice } from "../model/run/route-choice.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { DescribedTarget } from "../model/target/target.ts";

export interface NamedTarget {
  readonly name: string;
  /** The path in the form that `idemproof run` accepts. */
  readonly path: string;
  readonly target: DescribedTarget;
}

export interface NamedRunOptions extends EngineChoices, Pick<RunOptions, "size" | "directory" | "signal" | "onEvent"> {
  readonly scenarios: readonly Scenario[];
  /** What a target with journeys gets in place of the scenarios. */
  readonly journeys?: RouteChoice | undefined;
}

export function namedRun(named: NamedTarget, options: NamedRunOptions): Promise<Judgement> {
  const tests = (named.target.file.journeys && options.journeys) || options.scenarios;
  return withProgress(named, options, (runOptions) => run(named.target, tests, runOptions));
}

export function namedFuzz(named: NamedTarget, options: NamedRunOptions): Promise<Judgement> {
  return withProgress(named, options, (runOptions) => fuzzRun(named.target, runOptions));
}

function withProgress(
  { name, path, target }: NamedTarget,
  options: NamedRunOptions,
  work: (options: RunOptions) => Promise<Judgement>,
): Promise<Judgement> {
  const { step, end } = progressOn(process.stderr);
  const progress: RunOptions["progress"] = {
    step: (text, withinMs) => step(`${name}: ${text}`, withinMs),
    scenario: (number, of, title) => step(`${name}: [${number}/${of}] ${title}`),
  };
  const runOptions = engineOptionsOf({ target, source: { kind: "file", path } }, options, { ...options, progress });
  return work({ ...runOptions, ...(options.onEvent && { onEvent: options.onEvent }) }).finally(end);
}
