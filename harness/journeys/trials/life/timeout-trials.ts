/** Trials in which a provider does the work, and responds only after the service has given up. */

import { grouped } from "../../../core/grouped.ts";
import { faultTrial } from "../../plans/route-plans.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";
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
  for (const [place, [at]] of grouped(calls, (one) => one.place)) {
    const chosen = riskiestCallerOf(place, routes) ?? route;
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

function riskiestCallerOf(place: string, routes: readonly JourneyRoute[]): JourneyRoute | undefined {
  const callers = routes.filter(
    ({ run }) => !run.facts.notTested && run.plays.trials[0]?.end.changes.some((one) => one.place === place),
  );
  return callers.find(({ request }) => request.onceBy) ?? callers[0];
}
