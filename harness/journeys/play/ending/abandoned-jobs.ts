/**
 * Ends the jobs that a fault has left claimed. A queue frees them with a timer in memory, which ageing cannot reach.
 * If the work of such a job is done, only its next run can do harm, so the trial puts the job back and judges that run.
 * If work is missing, that would hide a queue that never frees the job, so it needs the owner's `work.redelivers`.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import type { JobClaim } from "../background/job-claims.ts";
import { countersOf } from "../background/job-counters.ts";
import { FOUND_JOB } from "../background/pauses.ts";
import { ANY_TABLE } from "../background/polls.ts";
import type { Play } from "../play.ts";
import { withCells } from "../state/checkpoint.ts";
import { AGES_MS, type Ending, isWrong } from "./ending.ts";
import { settledReview } from "./settling.ts";

interface AbandonedJob extends JobClaim {
  readonly counters: readonly string[];
}

export async function endAbandonedJobs(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { play } = ending;
  const { claims, end, setting, target } = play;
  if (!claims || claims.isEmpty || !isWrong(last) || last.isFinal || end.deadJob || end.decline) return last;
  const { redelivers, comesBackMs } = setting.service.target.file.work ?? {};
  const differences = ending.differencesTo(last.nearest);
  // A claim that also finishes its job leaves the same row as in the baseline.
  const abandoned = claims
    .untouchedIn(await target.state.checkpoint())
    .filter(({ place }) => differences.some(({ change }) => change.place === place))
    .map((job): AbandonedJob => {
      const polls = target.polls.statementsOn(baseNameOf(job.place));
      const finishing = differences.flatMap(({ change, column }) => (change.place === job.place && column) || []);
      return { ...job, counters: countersOf(job, { polls, finishing }) };
    });
  if (abandoned.length === 0 || (comesBackMs === 0 && !redelivers)) {
    if ((end.agedMs ?? 0) >= AGES_MS.job) end.haveJobsEnded = true;
    return ending.review();
  }
  if (!redelivers && !abandoned.some(({ isLease }) => isLease)) return last;
  const isWork = (place: string): boolean =>
    setting.baselines.writes(place) && abandoned.every((job) => job.place !== place);
  const isDone = !differences.some(({ change }) => isWork(change.place));
  if (!(isDone || redelivers) || !(await putBack(play, abandoned))) {
    play.abandonedIn = abandoned[0]?.place;
    return last;
  }
  const { length } = target.gate.timeline;
  const review = await settledReview(ending);
  if (target.gate.timeline.slice(length).includes(FOUND_JOB)) end.haveJobsEnded = true;
  else play.abandonedIn = abandoned[0]?.place;
  if (end.haveJobsEnded && isWrong(review)) await forgetFurtherAttempts(play, abandoned);
  return ending.review();
}

async function putBack({ end, target }: Play, jobs: readonly AbandonedJob[]): Promise<boolean> {
  if (jobs.some(({ waiting }) => waiting === undefined)) return false;
  const isWritten = await target.state.rewrite((now) =>
    jobs.reduce((state, job) => withCells(state, job, { ...job.waiting, ...countsOf(job) }), now),
  );
  if (!isWritten) return false;
  end.hasRedelivered = true;
  target.polls.wrote([ANY_TABLE]);
  target.polls.disturb();
  return true;
}

/** Resets the attempt counters of abandoned jobs, so that a second attempt does not count as an effect. */
async function forgetFurtherAttempts(play: Play, jobs: readonly AbandonedJob[]): Promise<void> {
  if (jobs.every(({ counters }) => counters.length === 0)) return;
  await play.target.state.rewrite((now) => jobs.reduce((state, job) => withCells(state, job, countsOf(job)), now));
  await play.look();
}

function countsOf({ counters, claimed }: AbandonedJob): Row {
  return Object.fromEntries(counters.map((column) => [column, claimed[column] ?? null]));
}
