/** Runs the parts of a target one after another. Reports one combined verdict, even after an error or an interrupt. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { crashed, outliveCrash } from "../../core/bug.ts";
import { emptyOf, ReportDirectory, RUN_FILES } from "../../history/report-directory.ts";
import type { Progress } from "../../model/run/progress.ts";
import { saveThenShow } from "../reports/save-then-show.ts";
import type { FinishedRun, PartObserver } from "./finished-run.ts";
import { asInterrupted } from "./finished-run.ts";
import { type PartPlace, saveWhole, type WholeRun, wholeOf } from "./whole-run.ts";

/** The callbacks and signal that the command line or the API passes to a run. */
export interface Observer {
  readonly signal: AbortSignal;
  readonly progress: Progress;
  /** Called once after the reports are saved, or after saving failed, so that a full disk does not hide the result. */
  readonly onJudged?: (whole: WholeRun) => Promise<void>;
}

interface Turns<Part> {
  readonly parts: readonly Part[];
  /** The report folder, which the caller has already locked. */
  readonly directory: string;
  readonly run: (part: Part, observer: PartObserver) => Promise<unknown>;
  /** Returns a reason to skip the remaining parts, such as `--bail` after a failure. Returns null to continue. */
  readonly endsAfter?: (finished: FinishedRun, part: Part) => string | null;
}

const INTERRUPTED = "the command was interrupted";
const UNFINISHED = "the command did not reach its end";
const STOPPED = "an error ended the command";

/** Throws only if no part was judged. A later error is in the result, beside what the earlier parts have found. */
export async function runParts<Part extends PartPlace>(turns: Turns<Part>, observer: Observer): Promise<WholeRun> {
  const { parts, directory } = turns;
  const { signal } = observer;
  await removeEarlierReports(parts, directory);
  using _ = outliveCrash();
  let finished: WholeRun["parts"] | undefined;
  let whole: WholeRun | undefined;
  try {
    for (const part of parts) {
      await turns.run(part, {
        signal,
        progress: part.folder ? prefixed(`${part.folder}: `, observer.progress) : observer.progress,
        onJudged: (one) => {
          finished = finished === undefined ? [one] : [...finished, one];
        },
        // Gives the verdict before `run` resolves, because `--keep` waits inside `run`.
        onSaved: async (one) => {
          if (finished === undefined) return;
          crashed.throwIfAborted();
          const ending = signal.aborted ? INTERRUPTED : turns.endsAfter?.(one, part);
          const soFar = wholeOf(parts, finished, ending ?? UNFINISHED);
          if (ending || part === parts.at(-1)) whole = await conclude(soFar, directory, observer);
          // Saves an unfinished result, so that a command that is killed later does not leave only its first part's
          // pass.
          else await saveWhole(soFar, directory);
        },
      });
      crashed.throwIfAborted();
      if (whole !== undefined) return whole;
      signal.throwIfAborted();
    }
    throw new Error("the last part has ended without a report");
  } catch (error) {
    if (finished === undefined || whole !== undefined) throw crashed.reason ?? error;
    const stopped = wholeOf(parts, finished, signal.aborted ? INTERRUPTED : STOPPED);
    return conclude({ ...stopped, error: signal.aborted ? signal.reason : error }, directory, observer);
  }
}

/** Deletes the old reports of the parts first, so that no stale report remains if this run ends early. */
async function removeEarlierReports(parts: readonly PartPlace[], directory: string): Promise<void> {
  for (const path of parts.flatMap(({ folder }) => (folder ? join(directory, folder) : [])).filter(existsSync)) {
    await using _ = await ReportDirectory.claim(path);
    await emptyOf(path, RUN_FILES);
  }
}

async function conclude(found: WholeRun, directory: string, { signal, onJudged }: Observer): Promise<WholeRun> {
  let whole = found;
  await saveThenShow(found, {
    signal,
    withoutPass: asInterrupted,
    save: (one) => saveWhole(one, directory),
    show: (one) => {
      whole = one;
    },
  }).catch((error: unknown) => {
    whole = { error, ...whole };
  });
  await onJudged?.(whole);
  return whole;
}

export function prefixed(words: string, progress: Progress): Progress {
  const { step, scenario, failure } = progress;
  return {
    ...progress,
    step: (text, withinMs) => step(words + text, withinMs),
    scenario: (number, of, title) => scenario(number, of, words + title),
    ...(failure && { failure: (text) => failure(words + text) }),
  };
}
