/**
 * Gives unfinished work to the next run of a timed job. Ageing moves no timer in the service's memory, so this fires them.
 *
 * Take a sweeper that skips a locked hold. Its next run expires that hold, so nothing is lost. But a job may also erase
 * the evidence of a loss, as by expiring a broken order. So a run counts only if the trial then ends like a baseline.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { TimedJob } from "../../../model/run/timed-job.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { ANY_TABLE } from "../background/polls.ts";
import type { Play } from "../play.ts";
import { changedRows } from "../state/checkpoint.ts";
import { type Ending, isWrong } from "./ending.ts";
import type { Retries } from "./retrying.ts";
import { settledReview } from "./settling.ts";

/** What a job has skipped in a race is due already. Ageing first would give that job other work too. */
export async function runRacedJobsAgain(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { end, setting, trial } = ending.play;
  if (trial.plan.kind === "fault" || last.hasSurplus) return last;
  const jobs = end.responses.flatMap(({ member }) => setting.requests.named(member).job ?? []);
  return tryJobs(ending, [...new Set(jobs.filter(({ kind }) => kind !== "polls"))], last);
}

/** Runs the jobs on the aged rows. A client that retries waits only for timers that are known to be due by then. */
export async function fireDueTimers(ending: Ending, retries: Retries, last: TrialReview): Promise<TrialReview> {
  const { end, open, trial } = ending.play;
  const { agedMs } = end;
  if (agedMs === undefined || !isWrong(last) || last.isFinal) return last;
  const jobs = jobsOnRowsOf(ending.play);
  if (trial.plan.kind !== "fault" || open.length === 0) return tryJobs(ending, jobs, last);
  let hasWorked = false;
  for (const job of jobs) if (job.everyMs && job.everyMs <= agedMs && (await hasWork(ending, job))) hasWorked = true;
  return hasWorked ? retries.again(await settledReview(ending)) : last;
}

/** The timed jobs that may read what the trial has written. No proxy sees which tables of SQLite a job uses. */
export function jobsOnRowsOf({ rows, target }: Play): readonly TimedJob[] {
  const written = [ANY_TABLE, ...rows.map(({ place }) => baseNameOf(place))];
  return [...target.jobClock.recurring.values()].flatMap(({ job, tables }) =>
    tables.size === 0 || written.some((table) => tables.has(table)) ? job : [],
  );
}

/** Runs each job as an experiment: it is not in the trace, and its writes are undone unless they finish the work. */
async function tryJobs(ending: Ending, jobs: readonly TimedJob[], last: TrialReview): Promise<TrialReview> {
  if (jobs.length === 0 || !isWrong(last) || last.isFinal) return last;
  const { play } = ending;
  const { state } = play.setting.service;
  const before = await play.target.state.checkpoint();
  state.isUntraced = true;
  try {
    for (const job of jobs) {
      if (!(await hasWork(ending, job))) continue;
      let review = await settledReview(ending);
      // A job that does not mark the work as done repeats it in its next run.
      if (!isWrong(review) && (await hasWork(ending, job))) review = await settledReview(ending);
      if (!isWrong(review)) return review;
      await play.target.state.rewrite(() => before);
      await play.look();
    }
    return ending.review();
  } finally {
    state.isUntraced = false;
  }
}

/** Runs a job, and returns whether it has changed the stores. */
async function hasWork({ play: { target } }: Ending, job: TimedJob): Promise<boolean> {
  const before = await target.state.checkpoint();
  await target.jobClock.runAside(job);
  return changedRows(before, await target.state.checkpoint()).length > 0;
}
