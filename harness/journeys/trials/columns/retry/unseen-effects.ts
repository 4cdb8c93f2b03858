/**
 * Finds the effects of a request that no final state shows. Each trial then ends as its baseline does, even if it has
 * doubled or lost such an effect.
 */
import type { StateChange } from "../../../../model/run/state-changes.ts";
import type { StoreState } from "../../../../model/run/store-state.ts";
import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import { OF_QUEUE } from "../../../play/gate/step-log.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";

type QueueState = Pick<StoreState, "nextJobAtMs">;

/** The columns whose trials look for a doubled or lost effect. */
const COUNTING = ["retry", "at-once", "errors", "crash"] as const;
/** Matches the Redis commands that take an item from a list. */
const TAKES_ITEM = /^([lr]pop|lrem|ltrim|lmove|del)/;

export function noteUnseenEffects(route: JourneyRoute, once: Baseline, twice: Baseline): void {
  const { run, request, target, service } = route;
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
  const hasWorkers = Boolean(service.running.workers?.all.length);
  for (const place of tracelessListsIn(once.points, changes, hasWorkers)) {
    const pushesIn = ({ points }: Baseline): number => points.filter(({ pushes }) => pushes?.includes(place)).length;
    leaveJobOpen(route, place, pushesIn(twice) > pushesIn(once));
  }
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

/**
 * Does the same for the lists in Redis to which the request pushes. A worker takes an item at once, so only the order of
 * the steps shows its work. Unless the service `hasWorkers` of their own, each step after the push may be that work.
 */
export function tracelessListsIn(
  points: readonly ObservedStep[],
  changes: readonly StateChange[],
  hasWorkers: boolean,
): readonly string[] {
  const first = points.findIndex(({ at, pushes }) => pushes && !at.isLate);
  const isWork = ({ at: { isLate, statement }, isDurable }: ObservedStep): boolean => {
    const name = statement?.name ?? "";
    const isOfQueue = name.endsWith(OF_QUEUE) || TAKES_ITEM.test(name);
    // A request that takes the item itself uses the list as a lock.
    return isDurable && (isLate ? !isOfQueue : !hasWorkers || TAKES_ITEM.test(name));
  };
  // A quick job may have written to SQLite or to a file before the response.
  const isUnproxied = ({ kind, place }: StateChange): boolean =>
    kind !== "call" &&
    !isInRedis({ table: place }) &&
    !points.some(({ commits }) => commits?.includes(baseNameOf(place)));
  if (first < 0 || points.slice(first + 1).some(isWork) || changes.some(isUnproxied)) return [];
  const lists = new Set(points.flatMap(({ at, pushes = [] }) => (at.isLate ? [] : pushes)));
  // The pattern of a stored key masks more than a command does, so compare only the first word.
  const wordOf = (place: string): string | undefined => place.split(/[^a-z]+/i)[1];
  const kept = changes.flatMap(({ place }) => (isInRedis({ table: place }) ? [wordOf(place)] : []));
  return [...lists].filter((list) => !kept.includes(wordOf(list)));
}

/** Counts the commits that add a job. A repeat's steps count as late while the first job runs, so that mark does not help. */
function jobsIn(points: readonly ObservedStep[], queue: string): number {
  const isOfWorker = ({ at }: ObservedStep): boolean =>
    baseNameOf(at.place) === queue && /\b(delete from|update) (?!set\b)/.test(at.statement?.name ?? "");
  return points.filter((one) => one.commits?.includes(queue) && !isOfWorker(one)).length;
}
