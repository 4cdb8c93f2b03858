/**
 * Finds the effects of a request that no final state shows. Each trial then ends as its baseline does, even if it has
 * doubled or lost such an effect.
 */
import type { StateChange } from "../../../../model/run/state-changes.ts";
import type { StoreState } from "../../../../model/run/store-state.ts";
import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { firstLoggedPlay, LogFailed, playLogged } from "./logged-play.ts";
import { type LoggedPlay, type Tables, tracelessJobsIn } from "./traceless-jobs.ts";

type QueueState = Pick<StoreState, "nextJobAtMs">;

/** The columns whose trials look for a doubled or lost effect. */
const COUNTING = ["retry", "at-once", "errors", "crash"] as const;
/** How many plays decide on a suspected queue. A poll may come just after the response in one of them. */
const LOGGED_PLAYS = 3;

export async function noteUnseenEffects(route: JourneyRoute, once: Baseline, twice: Baseline): Promise<void> {
  const { run, request, target } = route;
  if (once.points.some(({ at }) => at.statement?.name.match(/^s?publish\b/)))
    run.omitted.add(`${request.route}: the messages that it publishes in Redis were not compared`);
  if (addsDelayedJob(request.before.states, request.after.states))
    run.omitted.add(`${request.route}: its delayed job got no trials, because the test does not wait for it`);
  const lateChanges = target.state.changes(request.responded, request.settled);
  const { changes } = once.trial.end;
  for (const queue of tracelessQueuesIn(once.points, changes, lateChanges)) {
    const place = [...tablesIn(request.settled).keys()].find((one) => baseNameOf(one) === queue);
    const hasWorker =
      target.polls.reads(queue) || once.points.some((one) => one.at.isLate && one.tables.includes(queue));
    if (place !== undefined && hasWorker)
      leaveJobOpen(route, place, jobsIn(twice.points, queue) > jobsIn(once.points, queue));
  }
  await noteLoggedJobs(route, once).catch((error: unknown) => {
    if (!(error instanceof LogFailed)) throw error;
    route.service.signal.throwIfAborted();
    const reason = `a job that leaves no trace may pass, because a change log failed: ${error.message}`;
    for (const situation of COUNTING) run.candidates.leaveOpen({ situation, id: "the work of unseen jobs" }, reason);
  });
}

/** Does the same for SQLite and Redis. */
async function noteLoggedJobs(route: JourneyRoute, once: Baseline): Promise<void> {
  const { request, target } = route;
  const plays = [...(await firstLoggedPlay(route, once))];
  if (plays.length === 0) return;
  noteTransient(route, plays);
  const states = tablesIn(request.settled);
  const tables: Tables = {
    isIgnored: (place) => target.noise.isIgnored(place) || target.noise.varying[place] === "write",
    keysOf: (place) => [...(states.get(place)?.key ?? []), ...(states.get(place)?.unique ?? [])],
  };
  while (plays.length < LOGGED_PLAYS && tracelessJobsIn(plays, tables).suspects.length > 0)
    plays.push(...(await playLogged(route, once, 1)));
  const { queues } = tracelessJobsIn(plays, tables);
  const [, repeat] = queues.length > 0 ? await playLogged(route, once, 2) : [];
  const added = repeat?.writes.flatMap(({ table, kind }) => (kind === "insert" ? table.name : []));
  for (const place of queues) leaveJobOpen(route, place, added?.includes(place) === true);
}

/** No proxy shows the tables of SQLite that a request writes and leaves unchanged, such as a table of locks. */
function noteTransient({ run: { facts } }: JourneyRoute, plays: readonly LoggedPlay[]): void {
  const found = plays.flatMap(({ writes, changes }) =>
    writes.flatMap(({ table: { name } }) =>
      isInRedis({ table: name }) || changes.some(({ place }) => place === name) ? [] : name,
    ),
  );
  facts.evidence &&= { ...facts.evidence, transient: [...new Set([...facts.evidence.transient, ...found])] };
}

function leaveJobOpen({ run, requests, target }: JourneyRoute, place: string, isAddedAgain: boolean): void {
  if (target.noise.isIgnored(place)) return;
  const isRepeated = requests.main.onceBy !== undefined && isAddedAgain;
  const doubt = isRepeated ? `a repeat adds a second job to ${place}` : `a doubled or lost job in ${place} may pass`;
  const reason = `${doubt}, and that job reaches no store or mock. Give its receiver a mock, or add ${place} to \`tables.ignore\``;
  for (const situation of COUNTING)
    run.candidates.leaveOpen({ situation, id: `the work of the job in ${place}` }, reason, {
      blocksPass: isRepeated && situation === "retry",
    });
}

/** Whether a queue in Redis has its first delayed job. One that had some before may only renew a repeating job. */
export function addsDelayedJob(before: readonly QueueState[], after: readonly QueueState[]): boolean {
  return after.some(({ nextJobAtMs }, at) => nextJobAtMs !== undefined && before[at]?.nextJobAtMs === undefined);
}

/**
 * Lists the tables in which the request leaves a row that is gone at the end, while no job does other work.
 * `lateChanges` are those after the response. They show a job's work in stores without a proxy.
 */
export function tracelessQueuesIn(
  points: readonly ObservedStep[],
  changes: readonly StateChange[],
  lateChanges: readonly StateChange[],
): readonly string[] {
  const own = points.filter(({ at }) => !at.isLate);
  const tablesOf = (verb: string): readonly string[] =>
    own.flatMap(({ at }) => (at.kind === "write" && at.statement?.name.startsWith(verb) ? baseNameOf(at.place) : []));
  const kept = [...tablesOf("delete"), ...changes.map(({ place }) => baseNameOf(place))];
  const queues = [...new Set(tablesOf("insert"))].filter(
    (table) => !kept.includes(table) && own.some(({ commits }) => commits?.includes(table)),
  );
  const work = [
    ...points.flatMap(({ at, commits = [] }) => (!at.isLate ? [] : at.kind === "call" ? at.place : commits)),
    ...lateChanges.map(({ place }) => baseNameOf(place)),
  ];
  return work.every((place) => queues.includes(place)) ? queues : [];
}

/** Counts the commits that add a job. A repeat's steps count as late while the first job runs, so that mark does not help. */
function jobsIn(points: readonly ObservedStep[], queue: string): number {
  const isOfWorker = ({ at }: ObservedStep): boolean =>
    baseNameOf(at.place) === queue && /\b(delete from|update) (?!set\b)/.test(at.statement?.name ?? "");
  return points.filter((one) => one.commits?.includes(queue) && !isOfWorker(one)).length;
}
