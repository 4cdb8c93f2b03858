/**
 * Gives the service's timed jobs work. A test ends within seconds, so it never does that.
 *
 * Take a job that cancels unpaid orders after 30 minutes.
 *
 * 1. The hook lists its timer. The journey may name commands too, and polls find due rows by themselves.
 * 2. In the state after each writing request, an hour, a day, and 40 days pass, and the job runs.
 * 3. An hour after `POST /orders`, it writes. That run joins the recording as the route `JOB expireOrders in server.mjs`.
 */

import type { RouteGap } from "../../../model/run/route-facts.ts";
import { routeOfJob, type TimedJob } from "../../../model/run/timed-job.ts";
import type { JourneyFile } from "../../../model/target/journeys.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import type { Service } from "./job-run.ts";
import { jobsOf, POLLS } from "./service-jobs.ts";

import { WorkSearch } from "./work-search.ts";

export interface FoundJobs {
  /** One for each way in which a job has written. */
  readonly runs: readonly JourneyRequest[];
  /** The jobs that a trial can wake. */
  readonly known: readonly {
    readonly job: TimedJob;
    readonly deletesFrom: readonly string[];
    readonly statements: readonly string[];
  }[];
  /** The jobs that get no trials. */
  readonly untested: readonly RouteGap[];
  /** A named command that fails by itself prevents a pass. */
  readonly obstacles: readonly string[];
}

export async function findTimedJobs(
  service: Service,
  file: JourneyFile,
  all: readonly JourneyRequest[],
  { prefix, ofStart }: { readonly prefix: string; readonly ofStart: readonly TimedJob[] },
): Promise<FoundJobs> {
  if (all[0] === undefined) return { runs: [], known: [], untested: [], obstacles: [] };
  const { jobs, timers, gaps } = await jobsOf(service, file, all[0], ofStart);
  const searches = jobs.map((job) => new WorkSearch(service, file, job, [...new Set([job, ...timers])]));
  for (const search of searches) await search.among(all);
  const woken = searches.filter(({ job, failure }) => job !== POLLS && !failure);
  const runs: JourneyRequest[] = [];
  for (const search of searches)
    for (const [at, run] of search.runs.entries())
      runs.push({ ...(await search.beside(woken, run)), name: `${prefix}${run.route}${at > 0 ? ` #${at + 1}` : ""}` });
  // No aged row may stay behind, because the jobs now start by themselves again.
  if (service.target.jobClock.held) await service.target.restore((all.at(-1) as JourneyRequest).after);
  return {
    runs,
    obstacles: searches.flatMap(({ job, failure }) =>
      job.kind === "command" && failure
        ? `${routeOfJob(job)}: ${failure}. Correct that command, or remove it from \`jobs\``
        : [],
    ),
    known: woken.map((one) => ({ job: one.job, deletesFrom: [...one.deletesFrom], statements: [...one.statements] })),
    untested: [...gaps, ...searches.flatMap(({ job, lack }) => (lack ? { route: routeOfJob(job), reason: lack } : []))],
  };
}
