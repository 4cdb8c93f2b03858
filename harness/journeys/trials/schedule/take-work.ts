/** Lets a further environment take the best free work from the agenda. */

import { setTimeout as sleep } from "node:timers/promises";
import type { JourneyRoute } from "../journey-route.ts";
import type { Task } from "./agenda.ts";
import type { Listing } from "./derive-list.ts";
import { PhaseRunner } from "./phase-runner.ts";

const LOOK_EVERY_MS = 50;
/** About how many plays an environment needs before its first trial of a route. */
const PLAYS_TO_TAKE = 3;

interface Worker {
  readonly first: Listing & { readonly played: readonly JourneyRoute[] };
  readonly environment: object;
  /** The routes that this environment has taken. */
  readonly routes: JourneyRoute[];
  /** Makes a route of the first environment ready here. Undefined if it does not work here. */
  take(theirs: JourneyRoute): Promise<JourneyRoute | undefined>;
  readonly isQuick: boolean;
}

export async function takeWork(worker: Worker, isOver: () => boolean, signal: AbortSignal): Promise<void> {
  const { first, environment, routes } = worker;
  const { agenda } = first;
  const runner = new PhaseRunner(first, routes, worker.isQuick);
  const tried = new Set<JourneyRoute>();
  const generations = new Map<JourneyRoute, number>();
  const isWanted = ({ phase, route }: Task): boolean => {
    const list = agenda.listOf(route.run.name);
    const isCurrent = (generations.get(route) ?? list.generation) === list.generation;
    const hasTrials = list.sizes.get(phase) !== 0 || list.workOn(phase).by === environment;
    return !isOver() && isCurrent && hasTrials && !phase.needsFirstEnvironment;
  };
  const isNew = (one: JourneyRoute): boolean =>
    !tried.has(one) && !one.plays.restoring.restarts && routes.every(({ run }) => run.name !== one.run.name);
  const takeMsOf = ({ route }: Task): number =>
    routes.includes(route) ? 0 : PLAYS_TO_TAKE * agenda.listOf(route.run.name).playMs;
  // A task that is shorter than the taking of its route is left to an environment that has that route.
  const paysOff = (task: Task): boolean =>
    agenda.leftMsOf(task.route.run.name, agenda.listOf(task.route.run.name).openIn(task.phase.situation)) >=
    takeMsOf(task);
  agenda.helpers += 1;
  try {
    for (;;) {
      const free = runner.freeTasks([...routes, ...first.played.filter(isNew)], environment);
      const [best] = agenda.ordered(free.filter(isWanted).filter(paysOff), takeMsOf);
      const isOwn = best !== undefined && routes.includes(best.route);
      if (await runner.step(isOwn ? best : undefined, isWanted)) continue;
      if (isOver()) return;
      if (best === undefined) await sleep(LOOK_EVERY_MS, undefined, { signal });
      else {
        tried.add(best.route);
        const { generation } = agenda.listOf(best.route.run.name);
        const route = await worker.take(best.route);
        if (route === undefined) continue;
        routes.push(route);
        generations.set(route, generation);
      }
    }
  } finally {
    agenda.helpers -= 1;
    agenda.release(environment);
  }
}
