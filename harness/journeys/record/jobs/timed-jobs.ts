/**
 * Creates work for the service's timed jobs. A test is too short for any of their rows to become due.
 *
 * Take a job that cancels unpaid orders after 30 minutes.
 *
 * 1. A hook inside the service lists the job's timer. A job may also be a command, a polling loop, or startup code.
 * 2. The job runs on the state after each writing request, with timestamps moved back by 1 hour, 1 day, and 40 days.
 *    It also runs on states of the order that the test does not reach.
 * 3. An hour after `POST /orders`, the job writes. That run is recorded as the route `JOB expireOrders in server.mjs`.
 */

import type { RouteGap } from "../../../model/run/route-facts.ts";
import { routeOfJob, type TimedJob } from "../../../model/run/timed-job.ts";
import { type JourneyFile, valueFor } from "../../../model/target/journeys.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { idlePollsOf, jobsOf, LEFT_OUT, POLLS } from "./service-jobs.ts";
import { startJobsOf } from "./start-jobs.ts";
import { type ObjectState, WorkSearch } from "./work-search.ts";

export interface FoundJobs {
  /** The recorded runs of jobs, one for each distinct kind of write. */
  readonly runs: readonly JourneyRequest[];
  /** The jobs that a trial can start on demand. */
  readonly known: readonly {
    readonly job: TimedJob;
    readonly deletesFrom: readonly string[];
    readonly statements: readonly string[];
  }[];
  /** The jobs that get no trials. */
  readonly untested: readonly RouteGap[];
  /** The untested jobs that have never run. Any of them may be the job that deletes old idempotency keys. */
  readonly unwoken: readonly string[];
  /** Notes for the report about what the tests of jobs leave out, such as columns that are not compared. */
  readonly omitted: readonly string[];
  /** Reasons that prevent a pass, such as a job's command that fails even without a fault. */
  readonly obstacles: readonly string[];
}

export interface OtherStates {
  readonly found: readonly ObjectState[];
  readonly isCut: boolean;
}

interface Setting {
  readonly prefix: string;
  /** The timers that were set before the first request. */
  readonly ofStart: readonly TimedJob[];
  /** Sends more requests to bring the objects in these tables, such as orders, into states that the test omits. */
  otherStates(tables: ReadonlySet<string>): Promise<OtherStates>;
}

export async function findTimedJobs(
  setting: ProbeSetting,
  file: JourneyFile,
  all: readonly JourneyRequest[],
  { prefix, ofStart, otherStates }: Setting,
): Promise<FoundJobs> {
  if (all[0] === undefined) return { runs: [], known: [], untested: [], unwoken: [], omitted: [], obstacles: [] };
  const { jobs, timers, gaps } = await jobsOf(setting, file, all[0], ofStart);
  const searches: WorkSearch[] = [];
  const search = async (job: TimedJob): Promise<void> => {
    const one = new WorkSearch(setting, file, job, [...new Set([job, ...timers])]);
    searches.push(one);
    await one.among(all);
  };
  for (const job of jobs) await search(job);
  const ofTimers = searches.flatMap(({ statements }) => [...statements]);
  for (const job of await startJobsOf(setting, all, ofTimers)) {
    const route = routeOfJob(job);
    if (valueFor(route, file.routes) === "untested") gaps.push({ route, reason: LEFT_OUT });
    else if (setting.service.running.folder) await search(job);
    else if (!job.ofStart?.isGuess) gaps.push({ route, reason: "a start cannot be repeated beside a container" });
  }
  const open = searches.filter((one) => one.tablesWithStates(all).length > 0);
  const { found, isCut } = await otherStates(new Set(open.flatMap((one) => one.tablesWithStates(all))));
  for (const one of open) await one.inStates(found, all);
  const uncompared = searches.flatMap((one) => [...one.routine.ignored]);
  const woken = searches.filter(({ job, failure }) => job !== POLLS && !failure);
  for (const { job, tables } of woken)
    if (job.kind !== "start") setting.target.jobClock.recurring.set(job.name, { job, tables });
  const runs: JourneyRequest[] = [];
  for (const one of searches)
    for (const [at, run] of one.runs.entries())
      runs.push({ ...(await one.beside(woken, run)), name: `${prefix}${run.route}${at > 0 ? ` #${at + 1}` : ""}` });
  // Restore the state at the end of the test. The search for jobs has moved timestamps into the past. From now on the
  // jobs run on their own schedule again, and would otherwise process those rows.
  if (searches.length > 0 || setting.target.jobClock.held)
    await setting.target.state.restore((all.at(-1) as JourneyRequest).after);
  return {
    runs,
    unwoken: [
      ...gaps.filter(({ reason }) => reason !== LEFT_OUT).map(({ route }) => route),
      ...searches.flatMap(({ job, failure, lack }) => (failure && lack ? routeOfJob(job) : [])),
    ],
    omitted: [
      ...(uncompared.length > 0 ? [`not compared, because each start changes them: ${uncompared.join(", ")}`] : []),
      ...(isCut ? ["time did not pass in each of the states that the test leaves out"] : []),
    ],
    obstacles: searches.flatMap(({ job, failure }) =>
      job.kind === "command" && failure
        ? `${routeOfJob(job)}: ${failure}. Correct that command, or remove it from \`jobs\``
        : [],
    ),
    known: woken.map((one) => ({ job: one.job, deletesFrom: [...one.deletesFrom], statements: [...one.statements] })),
    untested: [
      ...gaps,
      ...idlePollsOf(setting, all),
      ...searches.flatMap(({ job, lack }) => (lack ? { route: routeOfJob(job), reason: lack } : [])),
    ],
  };
}
