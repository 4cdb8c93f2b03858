/** Lists the timed jobs of a service. It fires each long timer once, to see whether that timer runs a job. */

import { grouped } from "../../../core/grouped.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { routeOfJob, type TimedJob } from "../../../model/run/timed-job.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { type JourneyFile, valueFor } from "../../../model/target/journeys.ts";
import { tablesIn } from "../../play/state/checkpoint.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import { writtenRows } from "../journey-actions.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { runJob } from "./job-run.ts";
import { unwokenJobs } from "./unwoken-jobs.ts";

export const POLLS: TimedJob = { kind: "polls", name: "polls" };
export const LEFT_OUT = "the target file leaves it out";
/** Matches the statements of queue libraries, which maintain their own tables. */
export const OF_QUEUE = /\b(pgboss|graphile_worker)\./;

/**
 * Finds the service's timed jobs. In the result, `jobs` has those to test, and `gaps` those that stay untested.
 * `timers` has all timers, tested or not, because no timer may fire by itself during a trial.
 */
export async function jobsOf(
  setting: ProbeSetting,
  file: JourneyFile,
  first: JourneyRequest,
  ofStart: readonly TimedJob[],
) {
  const { target } = setting;
  const [jobs, gaps]: [TimedJob[], RouteGap[]] = [[], []];
  const timers = [...ofStart];
  const commands = [...new Set(file.jobs)].map((name): TimedJob => ({ kind: "command", name }));
  const queue = [...timers, ...commands, ...(target.polls.timedTables.length > 0 ? [POLLS] : [])];
  for (const job of queue) {
    const route = routeOfJob(job);
    if (valueFor(route, file.routes) === "untested") gaps.push({ route, reason: LEFT_OUT });
    else if (job.kind !== "timer") jobs.push(job);
    else {
      // Fire an unknown timer in the last replica, because the timer may shut its process down.
      // The first replica must keep running, because it may hold the users' sessions in memory.
      const spare = setting.service.running.urls.length - 1;
      const { steps } = await runJob(setting, job, { ...first.before, waitingJobs: [...timers] }, spare);
      const started = (await timersOf(setting, Infinity)).filter(
        ({ name, startedBy }) => startedBy === job.name && timers.every((one) => one.name !== name),
      );
      for (const list of [timers, queue])
        list.push(...started.map((one) => ({ ...job, name: one.name, everyMs: one.everyMs, startedBy: job.name })));
      // No proxy sees the reads of SQLite. So if the service has a SQLite database, assume that the timer uses it.
      const mayUseStore = steps.length > 0 || (await target.stores.sqliteFiles()).length > 0;
      if (await target.jobClock.isSetAgain()) jobs.push(...(mayUseStore ? [job] : []));
      else if (started.length === 0) {
        if (steps.length > 0)
          gaps.push({ route, reason: "its timer fires only once. Name a command for it in `jobs`" });
        // Wait until the service is up again, in case the timer has shut it down.
        await target.waits.untilUp();
        if (job.isOfFewProcesses) await target.state.restore(first.before, { restarts: true });
        else await target.restarts.spare(true);
      }
    }
  }
  const woken = [...timers, ...commands].map(({ name }) => name);
  for (const gap of unwokenJobs(setting.service.target.texts?.() ?? [], woken))
    gaps.push(valueFor(gap.route, file.routes) === "untested" ? { ...gap, reason: LEFT_OUT } : gap);
  return { jobs, timers, gaps };
}

/**
 * Reports a polling job as untested if the test never writes the tables that it polls.
 * Other idle polling jobs are not reported, because an injected fault may leave work for them.
 */
export function idlePollsOf({ target }: ProbeSetting, all: readonly JourneyRequest[]): readonly RouteGap[] {
  const own = [...tablesIn(target.origin.first).keys()].map(baseNameOf);
  const isUnwritten = (table: string): boolean =>
    own.includes(table) && all.flatMap(writtenRows).every(({ place }) => baseNameOf(place) !== table);
  const idle = target.polls.timedAndIdle.filter(
    ({ name, tables }) => !OF_QUEUE.test(name) && tables.every(isUnwritten),
  );
  return [...new Set(idle.flatMap(({ tables }) => tables.slice(0, 1)))].map((table) => ({
    route: `JOB polls of ${table}`,
    reason: `it found no work, because the test writes no row of ${table}`,
  }));
}

/** Lists the timers that were first set before `untilMs`. Later ones belong to requests, such as their timeouts. */
export async function timersOf({ service }: ProbeSetting, untilMs: number): Promise<readonly TimedJob[]> {
  const { lineHook, urls } = service.running;
  const all = [...grouped((await lineHook?.timers.list()) ?? [], ({ name }) => name)];
  return all
    .filter(([, same]) => same.some(({ sinceMs }) => sinceMs < untilMs))
    .map(([name, same]) => ({
      kind: "timer",
      name,
      startedBy: same[0].startedBy,
      everyMs: same[0].everyMs,
      isAlone: same.length === 1 && !same[0].mayOverlap,
      isOfFewProcesses: urls.some((_, replica) => same.every(({ process }) => process !== replica)),
    }));
}
