/** Runs a recorded violation several times, for `again`. */

import { resolve } from "node:path";
import { hasOtherStatements, runInterleavingAgain, whyNotRun } from "../api/explore/interleaving-again.ts";
import type { RecordedViolation } from "../api/failures/recorded-violation.ts";
import { countOf, hasTrialHeld, type Repeat, repeatIn, repeatWithoutRecipe } from "../api/failures/replay.ts";
import { reportOf } from "../api/reports/run-report.ts";
import type { EnvironmentChoices } from "../api/run/backends.ts";
import { run } from "../api/run/engine.ts";
import { engineOptionsOf } from "../api/run/engine-options.ts";
import type { RunOptions } from "../api/run/run-options.ts";
import { prefixed } from "../api/run/run-parts.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { warn } from "../core/warning.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import { isGenerated } from "../model/run/generated-plan.ts";
import { meterOf } from "../operations/run/remote/meter.ts";
import type { ReportedViolation } from "../report/report.ts";
import { writeReports } from "./output/run-reports.ts";

const OTHER_STATEMENTS =
  "the service now sends other statements than in the report; `explore` runs all their interleavings";

export interface Repeating extends EnvironmentChoices {
  readonly times: number;
  readonly reportDir: string;
  readonly allowHost?: readonly string[];
  /** Stops after the first repeat that fails. */
  readonly endsAtFailure?: boolean;
}

/** Runs the scenario, the recipe of a group, or the interleaving of a violation several times. */
export async function repeatsOf(
  replay: RecordedViolation,
  options: Repeating,
  signal: AbortSignal,
  said: (repeat: Repeat, number: number) => void,
): Promise<readonly Repeat[]> {
  const repeats: Repeat[] = [];
  const add = (repeat: Repeat): void => {
    repeats.push(repeat);
    said(repeat, repeats.length);
  };
  const { order } = replay.violation;
  if (order !== undefined) for (const repeat of await interleavingsRun(replay, order, options, signal)) add(repeat);
  while (order === undefined && repeats.length < options.times) {
    const meter = meterOf(replay.target);
    if (meter && repeats.length > 0 && meter.writesLeft < meter.writes.length / repeats.length) {
      warn("a further repeat could exceed --max-objects of the run");
      break;
    }
    const repeat = await repeatAfter(repeats, replay, options, signal);
    if (repeat === null) break;
    add(repeat);
    if (options.endsAtFailure && countOf(repeats, "failed") > 0) break;
  }
  return repeats;
}

/**
 * Runs the next repeat. A group's recipe alone cannot prove a fix: its fault may no longer be reached, or the defect
 * may have moved. So the whole scenario runs if the recipe is undecided, and in the last repeat if none has failed.
 */
async function repeatAfter(
  earlier: readonly Repeat[],
  replay: RecordedViolation,
  options: Repeating,
  signal: AbortSignal,
): Promise<Repeat | null> {
  const { ofRecipe, violation } = replay;
  const number = earlier.length + 1;
  if (ofRecipe !== undefined) {
    const judgement = await runOnce({ ...replay, tests: ofRecipe.tests }, number, options, signal);
    if (judgement === null) return null;
    const repeat = repeatIn(judgement, violation);
    const mustConfirm = number === options.times && countOf(earlier, "failed") === 0;
    const hasHeld = repeat.result === "held" && hasTrialHeld(judgement, ofRecipe.trial, violation);
    if (repeat.result === "failed" || (hasHeld && !mustConfirm)) return repeat;
    // Does not fall back to the whole scenario for a `fuzz` sequence. The scenario lacks that sequence, so its pass
    // would prove nothing.
    if (!hasHeld && isGenerated(ofRecipe.trial))
      return { result: "inconclusive", because: `its sequence could not be judged. Run ${violation.repeat}` };
  }
  const judgement = await runOnce(replay, number, options, signal);
  return judgement && unlessOfOthers((ofRecipe ? repeatIn : repeatWithoutRecipe)(judgement, violation), replay);
}

/**
 * Makes a pass of a rule inconclusive if there is no recipe. A parallel scenario may have created the offending rows.
 */
function unlessOfOthers(repeat: Repeat, { violation, report }: RecordedViolation): Repeat {
  if (violation.rule === undefined) return repeat;
  const others = violation.attempts.length === 0 ? ["the first requests of the run"] : violation.rule.otherScenarios;
  const hasRecipe = report.causes?.some((cause) => cause.violation === violation.id && cause.recipe !== undefined);
  if (repeat.result !== "held" || others === undefined || hasRecipe) return repeat;
  const because = `the rule held, but ${others.join(", ")} may have made its rows: run ${report.command} --seed ${report.seed}`;
  return { result: "inconclusive", because };
}

/** One run repeats the interleaving several times, each time with a new key. */
async function interleavingsRun(
  replay: RecordedViolation,
  order: NonNullable<ReportedViolation["order"]>,
  options: Repeating,
  signal: AbortSignal,
): Promise<readonly Repeat[]> {
  const { violation, tests, target } = replay;
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  const runOptions = runOptionsOf(replay, { options, directory, signal, progress });
  try {
    const { judgement, repeats } = await runInterleavingAgain(
      target,
      tests,
      { ...violation, order },
      options.times,
      runOptions,
    );
    await writeReports(reportOf(judgement), judgement, directory);
    if (signal.aborted) return repeats;
    if (countOf(repeats, "failed") === 0 && hasOtherStatements(judgement, order)) {
      progress.end();
      process.stderr.write(`note: ${OTHER_STATEMENTS}\n`);
    }
    const unplayed: Repeat = { result: "inconclusive", because: whyNotRun(judgement) };
    return Array.from({ length: options.times }, (_, index) => repeats[index] ?? unplayed);
  } finally {
    progress.end();
  }
}

/** Runs the scenario once more. Null after an interruption, since half a run proves nothing. */
async function runOnce(
  replay: RecordedViolation,
  number: number,
  options: Repeating,
  signal: AbortSignal,
): Promise<Judgement | null> {
  const directory = resolve(options.reportDir, String(number));
  const progress = progressOn(process.stderr);
  const told = prefixed(`repeat ${number} of ${options.times}: `, progress);
  const runOptions = runOptionsOf(replay, { options, directory, signal, progress: told });
  try {
    const judgement = await run(replay.target, replay.tests, runOptions);
    await writeReports(reportOf(judgement), judgement, directory);
    return signal.aborted ? null : judgement;
  } catch (error) {
    if (signal.aborted) return null;
    throw error;
  } finally {
    progress.end();
  }
}

/** The same options as in the run that found the violation. */
export function runOptionsOf(
  { report, recipe, target }: RecordedViolation,
  { options, ...given }: Pick<RunOptions, "directory" | "signal" | "progress"> & { readonly options: Repeating },
): RunOptions {
  const { source, size, timeoutMs } = recipe;
  const runOptions = engineOptionsOf({ target, source }, { ...options, timeoutMs }, { ...given, size });
  return { ...runOptions, command: report.command };
}
