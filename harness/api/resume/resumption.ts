/**
 * Decides whether `--resume` can continue the last run, and tells the user. It also gives the current run the file in
 * which to save its progress.
 */

import { randomUUID } from "node:crypto";
import { join, resolve } from "node:path";
import { counted } from "../../core/counted.ts";
import { messageOf } from "../../core/fail.ts";
import { RUN_MARKS } from "../../core/run-marks.ts";
import { warn } from "../../core/warning.ts";
import { progressWriter } from "../../history/progress-file.ts";
import { PHASES } from "../../journeys/trials/columns/list.ts";
import type { EarlierRuns, ProgressLog, Resumption } from "../../model/run/saved-progress.ts";
import { fewNames } from "../../report/reporters/few-names.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { applyAnswers, isAnswer } from "./answers.ts";
import { comparedOptions, keptInWords, keptOf, type ResumeChoices, resumeCommand } from "./kept-options.ts";
import { type LastRun, lastRunIn, type RunEntry } from "./last-run.ts";
import { beginInputs, type Present, settingChangesOf } from "./run-inputs.ts";
import { SavedRoutes } from "./saved-routes.ts";

interface Setting {
  /** The folder for the reports of the journeys that this run tests. The run has already locked the folder. */
  readonly directory: string;
  /** The path of the target file, as the user typed it. */
  readonly path: string | undefined;
  /**
   * Named values, such as the Git merge base, that `--resume` compares with the last run in addition to the options.
   */
  readonly compared: Readonly<Record<string, unknown>>;
}

/** Prepares a run for saving its progress and for `--resume`. Returns undefined if it cannot save progress. */
export function resumptionOf(
  { target, folder }: TargetPart,
  choices: ResumeChoices,
  setting: Setting,
): Resumption | undefined {
  const { directory, path, compared } = setting;
  const tell = (text: string): undefined => void (choices.resume && warn(text));
  if (!target.file.journeys)
    return tell(
      `--resume continues only journeys, so the ${folder === "related" ? "related requests" : (folder ?? "operations")} run in full`,
    );
  const found = choices.resume ? lastRunIn(directory) : { whyNot: "" };
  const salt = "entry" in found ? found.entry.salt : randomUUID();
  const ownPaths = [choices.reportDir, ...(choices.known ?? []), path?.replace(/#\w+$/, "") ?? []].flat();
  const cannotCompare = (error: unknown) =>
    tell(`starting anew, because --resume cannot compare the code: ${messageOf(error)}`);
  let finishInputs: ReturnType<typeof beginInputs>;
  try {
    const options = { ...comparedOptions(choices), ...compared };
    finishInputs = beginInputs(target, { options, salt, ownPaths: ownPaths.map((one) => resolve(one)) });
  } catch (error) {
    return cannotCompare(error);
  }
  const decide = (present: Present): (() => ProgressLog) => {
    const { inputs } = present;
    const last = "entry" in found ? unlessChanged(found, present) : found;
    const { routes, bytes } = "entry" in last ? last : { routes: new SavedRoutes(), bytes: 0 };
    const answered = "entry" in last ? applyAnswers(routes.byName, settingChangesOf(last.entry.inputs, inputs)) : [];
    const { earlier } = routes;
    if ("whyNot" in last) tell(`starting anew (${keptInWords(choices)}), because ${last.whyNot}`);
    else tell(`resuming the last run (${keptInWords(choices)}): ${progressInWords(earlier, answered)}`);
    const kept = keptOf(choices);
    const entry: RunEntry = { type: "run", format: 1, target: { name: target.file.name, path }, kept, salt, inputs };
    const took = `--resume took ${trialsIn(earlier)} from ${counted(earlier.count, "earlier run")}`;
    return () => {
      const append = progressWriter(join(directory, RUN_MARKS.progress), bytes);
      append([entry]);
      return { earlier, append, notes: earlier.routes.length > 0 ? [took] : [] };
    };
  };
  let openLog: (() => ProgressLog | undefined) | undefined;
  return {
    command: path && resumeCommand(path, choices, target.updatesSnapshots),
    open(images, installedMs) {
      try {
        openLog ??= decide(finishInputs(images, installedMs));
      } catch (error) {
        cannotCompare(error);
        openLog = () => undefined;
      }
      return openLog();
    },
  };
}

function unlessChanged(last: LastRun, present: Present): LastRun | { readonly whyNot: string } {
  const settings = settingChangesOf(last.entry.inputs, present.inputs).filter((one) => !isAnswer(one));
  const names = [
    ...present.changesSince(last.entry.inputs),
    ...settings.map(({ path }) => `\`${path.join(".")}\` of the target file`),
  ];
  return names.length === 0 ? last : { whyNot: `${fewNames(names)} changed since the last run` };
}

function progressInWords(earlier: EarlierRuns, answered: readonly string[]): string {
  const kept = `it keeps ${trialsIn(earlier)}`;
  if (answered.length > 0) return `${kept}, and tests ${fewNames(answered)} again after your answer`;
  const isFinished = earlier.routes.every(({ records }) =>
    PHASES.every(({ title }) => records.some(({ finished }) => finished.has(title))),
  );
  return isFinished && earlier.routes.length > 0
    ? `${kept}, and their routes are finished. To play those again, run without --resume`
    : kept;
}

function trialsIn({ routes }: EarlierRuns): string {
  const trials = routes.flatMap(({ records }) => records.flatMap(({ group }) => group.trials));
  return counted(trials.filter(({ kind, end }) => kind !== "clean" && !end.isSecondPlay).length, "trial");
}
