/** The end of one part of a run: its result for the caller, and the files that it leaves. */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { Result } from "../../model/run/invariant.ts";
import type { Progress } from "../../model/run/progress.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import type { Excerpt } from "../../report/failures/excerpt.ts";
import type { Report } from "../../report/report.ts";
import { resultOf } from "../../report/reporters/failures/known-text.ts";
import { withoutPass } from "../../report/without-pass.ts";
import { keepFailures } from "../failures/open-failures.ts";
import { saveReports } from "../reports/save-reports.ts";
import { saveThenShow } from "../reports/save-then-show.ts";

export interface FinishedRun {
  readonly report: Report;
  readonly judgement: Judgement;
  readonly directory: string;
  /** The verdict after `--known` and `--fail-on-limits`. It is `pass` for a shard that had nothing to check. */
  readonly result: Result;
  /**
   * The failure timelines for the HTML report. Set only by `merge`, which builds them from the histories of several
   * shards.
   */
  readonly excerpts?: readonly Excerpt[];
}

/** The callbacks and signal that a run passes to one of its parts. */
export interface PartObserver {
  readonly signal: AbortSignal;
  readonly progress: Progress;
  /** Called after the reports are saved, or after saving failed, so that a full disk does not hide the result. */
  readonly onJudged: (finished: FinishedRun) => void;
  readonly onSaved: (finished: FinishedRun) => Promise<void>;
}

export async function finish(found: FinishedRun, observer: PartObserver): Promise<FinishedRun> {
  const { signal, progress, onJudged, onSaved } = observer;
  progress.step("writing the reports");
  const finished = await saveThenShow(found, { signal, withoutPass: asInterrupted, save, show: onJudged });
  await onSaved(finished);
  return finished;
}

export function asInterrupted<Run extends Pick<FinishedRun, "report" | "result">>(run: Run): Run {
  const report = withoutPass(run.report);
  return report === run.report ? run : { ...run, report, result: resultOf(report) };
}

async function save({ report, judgement, directory }: FinishedRun): Promise<void> {
  await saveReports(report, judgement, directory);
  await keepFailures(report, directory, excerptsOf(judgement, report));
}

/** The report and the result after `--fail-on-limits`. */
export function concluded(found: Report, failOnLimits: boolean | undefined): Pick<FinishedRun, "report" | "result"> {
  const report: Report = failOnLimits && found.limits !== undefined ? { ...found, failsOnLimits: true } : found;
  return { report, result: resultOf(report) };
}
