/** Finds and judges the parts of an earlier run in its report folder. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Failure } from "../core/fail.ts";
import type { Progress } from "../model/run/progress.ts";
import type { Whole } from "../report/parts/whole.ts";
import type { Report } from "../report/report.ts";
import { resultOf } from "../report/reporters/failures/known-text.ts";
import { readReport } from "./reports/report-file.ts";
import { saveReports } from "./reports/save-reports.ts";
import type { FinishedRun } from "./run/finished-run.ts";
import { saveWhole, type WholeRun, wholeOf } from "./run/whole-run.ts";
import { type StoredRun, storedRun } from "./stored-run.ts";

const HISTORY = "history.ndjson";

/** `path` is a history, or a report folder. */
export function historyAt(path: string): string {
  return existsSync(join(path, HISTORY)) ? join(path, HISTORY) : path;
}

/** Reads the list of a run's parts from the report.json beside this history. Empty if the run had only one part. */
export async function partsBeside(history: string): Promise<Whole["parts"]> {
  if (basename(history) !== HISTORY) return [];
  // Ignores a missing report, because a history can be judged without it.
  const report = await readReport(join(dirname(history), "report.json")).catch(() => null);
  return report?.whole?.parts ?? [];
}

/** Returns null if the folder does not belong to a run with several parts. */
export async function storedWhole(
  folder: string,
  progress: Pick<Progress, "computing">,
  compared = async ({ report }: StoredRun): Promise<Report> => report,
): Promise<WholeRun | null> {
  const places = await partsBeside(join(folder, HISTORY));
  const finished: FinishedRun[] = [];
  for (const place of places) {
    const directory = join(folder, place.folder);
    if (place.result === "untested" || (finished.length > 0 && !existsSync(join(directory, HISTORY)))) break;
    const { report: found, judgement } = await storedRun(join(directory, HISTORY), progress);
    if (judgement === null) throw new Failure("usage", `${directory}: found the history of a client, expected a part`);
    const report = await compared({ report: found, judgement });
    finished.push({ report, judgement, directory, result: resultOf(report) });
  }
  const [first, ...others] = finished;
  return first === undefined ? null : wholeOf(places, [first, ...others], "the run left no complete history");
}

/** Writes the reports of each part, and of the whole. */
export async function saveStoredWhole(whole: WholeRun, directory: string): Promise<void> {
  for (const [index, { report, judgement, directory: from }] of whole.parts.entries()) {
    const folder = whole.report.whole?.parts[index]?.folder ?? "";
    await saveReports(report, judgement, join(directory, folder), join(from, HISTORY));
  }
  await saveWhole(whole, directory);
}
