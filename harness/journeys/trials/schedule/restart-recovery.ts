/** The state of a route that never played clean may be in the memory of the service. A restart on its checkpoint shows that. */
import { expiredTokenIn } from "../../play/clean/expired-token.ts";
import { playWriter, type Writer } from "../../record/find-writers.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { JourneyRun } from "./journey-run.ts";

/** Yields each cured route right after its restart. A useless restart ends the tries for routes with a like problem. */
export async function* recoveredByRestarts(journey: JourneyRun, routes: readonly JourneyRoute[]) {
  /** By whether the clean plays were refused, or have only written something else. */
  const hasHelped = new Map<boolean, boolean>();
  // A refusal is more often cured by one restart.
  for (const route of routes.toSorted((one, other) => Number(other.isRefused) - Number(one.isRefused))) {
    const { isRefused, run, all } = route;
    const isOpen = run.facts.notTested !== undefined && run.facts.answer !== "untested" && !run.facts.repeat;
    const isIncurable = (isRefused && expiredTokenIn(route.request.request)) || hasHelped.get(isRefused) === false;
    if (!isOpen || isIncurable) continue;
    // The restart for the route before it may have cured this one too.
    const again =
      hasHelped.get(isRefused) && (await playWriter(journey.tools, journey.target, route.request, {})).writer;
    const writer = again && again.problem === undefined ? again : await afterRestart(journey, route);
    if (!hasHelped.has(isRefused)) hasHelped.set(isRefused, writer.problem === undefined);
    if (writer.problem !== undefined) continue;
    journey.target.hasMemory = true;
    yield await journey.routeOf(writer, all);
  }
}

export async function recoverByRestarts(journey: JourneyRun, routes: readonly JourneyRoute[]): Promise<void> {
  for await (const _ of recoveredByRestarts(journey, routes));
}

async function afterRestart({ tools, target }: JourneyRun, { request }: JourneyRoute): Promise<Writer> {
  tools.stage.trialWatch?.tell(`${request.name} does not play clean, so the service restarts`);
  await target.restore(request.before, { restarts: true });
  const { writer } = await playWriter(tools, target, request, {});
  // If even a fresh process refuses it, more restarts do not help.
  if (writer.problem === undefined || writer.isRefused) return writer;
  return (await playWriter(tools, target, request, { restarts: true })).writer;
}
