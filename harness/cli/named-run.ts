/** One run of a command that runs several target files. Its progress names the target. */

import { type RunOptions, run } from "../api/engine.ts";
import { type EngineChoices, engineOptionsOf } from "../api/engine-options.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import { progressOn } from "./output/progress.ts";

export interface NamedTarget {
  readonly name: string;
  /** As `idemproof run` takes it. */
  readonly path: string;
  readonly target: DescribedTarget;
}

export interface NamedRunOptions extends EngineChoices, Pick<RunOptions, "size" | "directory" | "signal"> {
  readonly scenarios: readonly Scenario[];
}

export function namedRun({ name, path, target }: NamedTarget, options: NamedRunOptions): Promise<Judgement> {
  const { step, end } = progressOn(process.stderr);
  const progress: RunOptions["progress"] = {
    step: (text) => step(`${name}: ${text}`),
    scenario: (number, of, title) => step(`${name}: [${number}/${of}] ${title}`),
  };
  const runOptions = engineOptionsOf({ target, source: { kind: "file", path } }, options, { ...options, progress });
  return run(target, options.scenarios, invariants, runOptions).finally(end);
}
