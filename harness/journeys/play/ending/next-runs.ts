/**
 * Lets the next run of a timed job finish the work that a trial has left. Backdating rows does not advance the timers
 * in the service's memory, so this file fires them.
 *
 * For example, a sweeper skips a locked hold. Its next run expires that hold, so nothing is lost. But a job may also
 * hide a loss, such as by expiring a broken order. So a run counts only if the trial then ends like a baseline.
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

/** Reruns the jobs of a race before any backdating: rows that they skipped are due, and backdating would add more. */
export async function runRacedJobsAgain(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { end, setting, trial } = ending.play;
  if (trial.plan.kind === "fault" || last.hasSurplus) return last;
  const jobs = end.responses.flatMap(({ member }) => setting.requests.named(member).job ?? []);
  return tryJobs(ending, [...new Set(jobs.filter(({ kind }) => kind !== "polls"))], last);
}

/** Runs the jobs on the backdated rows. If a client still retries, runs only those whose interval has passed. */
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

/** The timed jobs that may read the trial's writes. Includes jobs with unknown tables, as no proxy sees SQLite. */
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
