/** Trials in which a provider does the work, and responds only after the service has given up. */

import { grouped } from "../../../../core/grouped.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { faultTrial } from "../../../plans/route-plans.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { handlerOf } from "../try-plans.ts";
import { callsOf } from "./failure-trials.ts";

/** The longest wait for the service's timeout. These bounds lie just above the common timeouts of 5 s and 30 s. */
const HOLDS_MS = { quick: 6_000, whole: 35_000 };

/**
 * The wait is real, so the riskiest route that calls a provider's route gets the trial. In a whole run, the other routes
 * get it too, unless the service has outwaited that provider.
 */
export const tryTimeouts: Phase = async (route, extent, routes) => {
  const { run } = route;
  const holdsMs = HOLDS_MS[extent.isQuick ? "quick" : "whole"];
  const { outwaited } = run.plays.target.noise;
  const calls = await callsOf(route, { ...extent, triesJob: true });
  const { points } = await handlerOf(run, run.name);
  for (const [place, [{ at }]] of grouped(
    points.filter((one) => calls.includes(one.at)),
    providerRouteOf,
  )) {
    const chosen = (await riskiestCallerOf(place, routes)) ?? route;
    if (chosen.run.name !== run.name && (extent.isQuick || outwaited.has(place))) {
      if (chosen.request.route !== route.request.route)
        run.noteGap("errors", "partial", "only another route met a slow response of this provider");
      continue;
    }
    const played = await run.try(faultTrial(run.name, { id: "reply-lost", form: "timeout", at, holdsMs }));
    if (!played?.play.end.hasOutwaitedProvider) continue;
    outwaited.add(place);
    run.noteGap(
      "errors",
      "partial",
      `no timeout was tested: the service still waited for its provider after ${holdsMs / 1000} s`,
    );
  }
};

async function riskiestCallerOf(place: string, routes: readonly JourneyRoute[]): Promise<JourneyRoute | undefined> {
  const callers: JourneyRoute[] = [];
  for (const one of routes.filter(({ run }) => !run.facts.notTested))
    if ((await handlerOf(one.run, one.run.name)).points.some((step) => providerRouteOf(step) === place))
      callers.push(one);
  return callers.find(({ request }) => request.onceBy) ?? callers[0];
}

/** A mock may serve all paths under one route, such as `POST /*`. Each of them has its own code in the service. */
function providerRouteOf({ at, path }: ObservedStep): string {
  return `${at.place} ${path}`;
}
