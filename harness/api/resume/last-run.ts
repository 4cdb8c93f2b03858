/** Reads the progress that the last run has left in a report folder. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { RUN_MARKS } from "../../core/run-marks.ts";
import { progressIn } from "../../history/progress-file.ts";
import type { ProgressEntry } from "../../model/run/saved-progress.ts";
import { shownPath } from "../reports/shown-path.ts";
import { applyAnswers } from "./answers.ts";
import { type RunInputs, settingChangesOf } from "./run-inputs.ts";
import { SavedRoutes } from "./saved-routes.ts";

/** The first line that each run writes to the progress file. */
export interface RunEntry {
  readonly type: "run";
  readonly format: 1;
  /** The name of the target, and its path as the user typed it. */
  readonly target: { readonly name: string; readonly path: string | undefined };
  /** The command-line options that `--resume` takes over from this run, such as `--quick` and `--seed`. */
  readonly kept: { readonly seed?: unknown };
  readonly salt: string;
  readonly inputs: RunInputs;
}

export interface LastRun {
  readonly entry: RunEntry;
  readonly routes: SavedRoutes;
  /** The length of the progress file in bytes. If the last line is incomplete, it is not counted. */
  readonly bytes: number;
}

/** Reads only the first line of the progress file. Returns undefined if that fails; `lastRunIn` reports the reason. */
export function firstEntryIn(directory: string): RunEntry | undefined {
  try {
    const [first] = progressIn(join(directory, RUN_MARKS.progress));
    const entry = first?.entry as RunEntry | undefined;
    return entry?.format === 1 && entry.target ? entry : undefined;
  } catch {
    return undefined;
  }
}

export function lastRunIn(directory: string): LastRun | { readonly whyNot: string } {
  const [path, routes] = [join(directory, RUN_MARKS.progress), new SavedRoutes()];
  let last: RunEntry | undefined;
  let bytes = 0;
  try {
    for (const line of progressIn(path)) {
      const entry = line.entry as RunEntry | ProgressEntry;
      bytes = line.endsAt;
      if (entry.type !== "run") routes.add(entry);
      else if (entry.format !== 1) return { whyNot: `another version of Idemproof wrote ${shownPath(path)}` };
      else {
        applyAnswers(routes.byName, settingChangesOf((last ?? entry).inputs, entry.inputs));
        routes.beginRun();
        last = entry;
      }
    }
  } catch {
    return { whyNot: `${shownPath(path)} is damaged` };
  }
  if (last) return { entry: last, routes, bytes };
  return existsSync(join(directory, RUN_MARKS.history))
    ? {
        whyNot: `the last run in ${shownPath(directory)} saved no progress. It ended too early, or another version made it`,
      }
    : { whyNot: `${shownPath(directory)} has no earlier run. If that is elsewhere, give its --report-dir` };
}
