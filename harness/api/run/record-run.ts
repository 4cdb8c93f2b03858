/** The steps in which both engines write their history: its first event, the tests, and its end. */

import { crashed } from "../../core/bug.ts";
import { counted } from "../../core/counted.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { TestFailure } from "../../journeys/record/record-test.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { HISTORY_FORMAT, type RunFacts } from "../../model/run/event.ts";
import { redacted } from "../../model/target/secrets.ts";
import { endClients } from "../../operations/run/claims/last-retries.ts";
import { type End, endingOf, watchLosses } from "../../operations/run/ending.ts";
import { readGroundTruth } from "../../operations/run/last-reading.ts";
import { watchMachine } from "../../operations/run/machine-watch.ts";
import { type FactsOptions, runFactsOf } from "../../operations/run/run-facts.ts";
import { manyListeners, type Stages } from "../../operations/run/running-order.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { unlessOverdue } from "../../operations/run/wind-down.ts";
import { comesBackInMs } from "../../operations/run/work/settle.ts";
import { EmptiedAtStart } from "../../service/stores/changes/emptied-tables.ts";
import { TooManyRows } from "../../service/stores/row-budget.ts";
import { judgedFile } from "../judge/judged-file.ts";
import type { OpenRun } from "./open-run.ts";
import { Repeats } from "./repeats.ts";
import type { RunOptions } from "./run-options.ts";

export async function recordStart(stages: Stages, options: RunOptions & Omit<FactsOptions, "seed">): Promise<RunFacts> {
  const [first] = stages;
  // Reads the rules once, so that rows from earlier requests, such as logins, do not count for a scenario.
  await Promise.all(stages.map(({ state, signal }) => state.rules?.look(signal)));
  const run = runFactsOf(first, { ...options, seed: options.size.seed });
  first.journal.record({ type: "run", format: HISTORY_FORMAT, at: first.now(), run });
  return run;
}

/** Calls `play`, and judges the history. If some scenarios must be repeated, runs them and judges again. */
export async function recordAndJudge(
  { path, clockSetMs, judged }: OpenRun,
  stages: Stages,
  options: RunOptions,
  play: (stages: Stages) => Promise<void>,
): Promise<Judgement> {
  const [first, ...others] = stages;
  const { progress } = options;
  const repeats = new Repeats(stages, options);
  for (let work = () => play([untilCrash(first), ...others.map(untilCrash)]); ; ) {
    await recordToTheEnd(stages, work, clockSetMs, options);
    progress.phase?.("judging and reports");
    progress.step("judging");
    await first.journal.written();
    const judgement = await judgedFile(path, progress);
    judged.push(judgement);
    const next = repeats.after(judgement);
    if (next === null) return judgement;
    work = next;
  }
}

/**
 * Makes an uncaught error abort only the scenarios. The effects are still read afterwards, because they prove the
 * failures.
 */
function untilCrash(stage: Stage): Stage {
  return { ...stage, signal: manyListeners(AbortSignal.any([stage.signal, crashed])) };
}

/** Runs `work`, and then records the service's actual effects (the ground truth) and how the run ended. */
async function recordToTheEnd(
  stages: Stages,
  work: () => Promise<void>,
  clockSetMs: () => number,
  options: RunOptions,
): Promise<void> {
  const [first] = stages;
  const lostSince = watchLosses(stages);
  const endMachineWatch = watchMachine(first);
  let played = await runToTheEnd(stages, work, options);
  const noteBug = (error: unknown): void => {
    if (error instanceof Failure || options.signal.aborted) throw error;
    played = endAfter(error, first);
  };
  await unlessOverdue(endBackground(stages, options), options.signal).catch(noteBug).finally(endMachineWatch);
  const backMs = Math.max(...stages.map(comesBackInMs));
  if (backMs > 1_000) options.progress.step("waiting for jobs to come back (work.comesBackMs)", backMs);
  else options.progress.step("waiting until the service stops writing");
  await unlessOverdue(Promise.all(stages.map((stage) => readGroundTruth(stage))), options.signal).catch(noteBug);
  const end = await endingOf(stages, crashed.aborted ? endAfter(crashed.reason, first) : played);
  const lostAt = lostSince();
  const failedRestarts = stages.flatMap(({ name, state }) => (state.hasFailedRestart ? name : []));
  const notes = first.running.sandboxNotes?.() ?? [];
  const unseen = (await first.running.unseenEffects?.()) ?? [];
  first.journal.record({
    type: "ended",
    at: first.now(),
    ...(options.signal.aborted ? { ...played, ending: "interrupted" } : end),
    clockSetMs: clockSetMs(),
    ...(lostAt === null ? {} : { lostAt }),
    ...(failedRestarts.length > 0 && { failedRestarts }),
    ...(notes.length > 0 && { notes }),
    ...(unseen.length > 0 && { unseen }),
  });
}

async function endBackground(stages: Stages, { signal, progress }: RunOptions): Promise<void> {
  const count = stages.reduce((sum, { background }) => sum + background.count, 0);
  const leftMs = Math.max(...stages.map(({ background }) => background.leftMs));
  if (count > 0) progress.step(`still in progress: ${counted(count, "key")}. The clients keep retrying`, leftMs);
  await Promise.all(stages.map((stage) => endClients(stage, signal.aborted || crashed.aborted)));
}

/** Turns most errors into an ending, so that the run still reads the effects and judges what was recorded. */
async function runToTheEnd(stages: Stages, work: () => Promise<void>, { signal }: RunOptions): Promise<End> {
  try {
    await unlessOverdue(unlessOverdue(work(), crashed), signal);
    return { ending: "done", message: null };
  } catch (error) {
    if (signal.aborted) return { ending: "interrupted", message: null };
    if (error instanceof EmptiedAtStart || error instanceof TestFailure || error instanceof TooManyRows) {
      await Promise.all(stages.map(({ background }) => background.end(true)));
      throw error;
    }
    return endAfter(error, stages[0]);
  }
}

function endAfter(error: unknown, { secrets, target }: Stage): End {
  const message = redacted(messageOf(error), secrets);
  if (error instanceof Failure && error.code === "target-lost") return { ending: "target-lost", message };
  // A journey's failures stay valid. A control run followed each of them, so a later error cannot have caused them.
  const keepsFailures = !(error instanceof Failure) || target.file.journeys !== undefined;
  return { ending: "failed", message, ...(keepsFailures && { keepsFailures }) };
}
