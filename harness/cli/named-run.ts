/** One run of a command that runs several target files. Its progress names the target. */

import { type RunOptions, run } from "../api/engine.ts";
import { version } from "../api/package.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import { backendsOf, type LabChoices, labArguments } from "./lab-options.ts";
import { type SizeOptions, shellWord, sizeArguments } from "./options.ts";
import { ownCommand } from "./own-command.ts";
import { progressOn } from "./progress.ts";
import { recipeOf } from "./recipe.ts";

export interface NamedTarget {
  readonly name: string;
  /** As `idemproof run` takes it. */
  readonly path: string;
  readonly target: DescribedTarget;
}

export interface NamedRunOptions
  extends SizeOptions,
    LabChoices,
    Pick<RunOptions, "size" | "timeoutMs" | "directory" | "signal"> {
  readonly scenarios: readonly Scenario[];
}

export function namedRun({ name, path, target }: NamedTarget, options: NamedRunOptions): Promise<Judgement> {
  const { scenarios, size, timeoutMs, directory, signal } = options;
  const { step, end } = progressOn(process.stderr);
  const words = [path, ...sizeArguments(options), ...labArguments(options)];
  return run(target, scenarios, invariants, {
    size,
    timeoutMs,
    directory,
    signal,
    version,
    backends: backendsOf(options),
    command: [ownCommand(), ...words.map(shellWord)].join(" "),
    recipe: recipeOf(target, { kind: "file", path }, options),
    progress: {
      step: (text) => step(`${name}: ${text}`),
      scenario: (number, of, title) => step(`${name}: [${number}/${of}] ${title}`),
    },
  }).finally(end);
}
