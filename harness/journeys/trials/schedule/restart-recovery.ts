/**
 * Restarts the service for routes whose recorded request cannot be reproduced.
 * The cause may be in-memory state, which restoring a checkpoint does not reset.
 */
import { expiredTokenIn } from "../../play/baselines/expired-token.ts";
import { playWriter, type Writer } from "../../record/find-writers.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { JourneyRun } from "./journey-run.ts";

/**
 * Whether a restart leaves the sessions alone. The evidence is that each request also works on a replica that has
 * not seen the test.
 */
export function survivesRestarts(routes: readonly JourneyRoute[]): boolean {
  return routes.every(
    ({ run: { facts }, learnt, target }) => facts.notTested || (learnt.replicas > 1 && !target.hasMemory),
  );
}

/**
 * Checks whether users must sign in again after a restart of the service. Call this before the first trial that kills
 * the service. The check may restart the service, and returns false if the users then cannot get a working session.
 */
export async function keepsSessions(routes: readonly JourneyRoute[]): Promise<boolean> {
  if (survivesRestarts(routes)) return true;
  const route = routes.find(({ target, requests }) => target.signIns.mayHelpRetry(requests.main.request));
  if (route === undefined || (await route.controlRuns.passes({ restarts: true }))) return true;
  return route.target.signIns.keepIf(() => route.controlRuns.passes());
}

/**
 * Yields each route that works after a restart.
 * If the first restart does not help, routes with the same symptom are skipped.
 */
export async function* recoveredByRestarts(journey: JourneyRun, routes: readonly JourneyRoute[]) {
  /** Whether a restart has helped, for each symptom: the request was refused (true), or its writes differed (false). */
  const hasHelped = new Map<boolean, boolean>();
  // Try refused requests first, because a single restart is more likely to fix them.
  for (const route of routes.toSorted((one, other) => Number(other.isRefused) - Number(one.isRefused))) {
    const { isRefused, run, all } = route;
    const isOpen = run.facts.notTested !== undefined && run.facts.answer !== "untested" && !run.facts.repeat;
    const isIncurable = (isRefused && expiredTokenIn(route.request.request)) || hasHelped.get(isRefused) === false;
    if (!isOpen || isIncurable) continue;
    // Try without a restart first, because the restart for the previous route may have fixed this one too.
    const again = hasHelped.get(isRefused) && (await playWriter(journey, route.request, {})).writer;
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

/**
 * Restarts the service, and sends the route's request. If the service refuses it, the restart may have ended the user's
 * session, so this signs in again and retries.
 */
async function afterRestart(journey: JourneyRun, route: JourneyRoute): Promise<Writer> {
  const { signIns } = journey.target;
  let writer = await onFreshProcess(journey, route);
  if (writer.isRefused && signIns.mayHelp(route.request.request))
    await signIns.keepIf(async () => {
      writer = await onFreshProcess(journey, route);
      return writer.problem === undefined;
    });
  return writer;
}

async function onFreshProcess(journey: JourneyRun, { request }: JourneyRoute): Promise<Writer> {
  journey.service.trialWatch?.tell(`${request.name} differs from its recording, so the service restarts`);
  await journey.target.state.restore(request.before, { restarts: true });
  const { writer } = await playWriter(journey, request, {});
  // If even a fresh process refuses the request, more restarts do not help.
  if (writer.problem === undefined || writer.isRefused) return writer;
  return (await playWriter(journey, request, { restarts: true })).writer;
}
