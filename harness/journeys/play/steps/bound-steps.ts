/** Executes a trial that has a bound. Each step waits for its jobs, because the bound may hold only until they run. */

import { routeAt } from "../../../model/run/outbound.ts";
import { until } from "../../../service/until.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";

/** `usual` has the steps of the request's baseline. The trial ends at the first further lookup after a time skip. */
export async function takeBoundSteps(play: Play, usual: readonly ObservedStep[]): Promise<boolean> {
  const { target, learnt } = play.setting;
  const providers = usual.flatMap(({ at }) => (at.kind === "call" ? routeAt(at.place).dependency : []));
  // A job may ask a mock about an open payment for ever, so the service would never settle.
  const hasLookedUp = (): boolean =>
    play.end.agedMs !== undefined && lookupsIn(target.gate.observed, providers) > lookupsIn(usual, providers);
  const { steps, bound } = play.trial.plan;
  for (const step of steps) {
    if (step.do !== "deliver") throw new Error("a trial with a bound only delivers requests");
    if (step.agedMs === undefined) await play.send(step.members, 0);
    else await play.ageTo(step.agedMs);
    if (bound?.kind === "whileQueued" && step !== steps.at(-1)) continue;
    const isOver = (): boolean => hasLookedUp() || target.waits.isSettled(learnt.quietMs, POLL_MS_MAX);
    await until(isOver, 3 * (learnt.quietMs + POLL_MS_MAX));
    if (!hasLookedUp()) await target.waits.drain(learnt.quietMs);
  }
  if (hasLookedUp()) play.end.hasLookedUp = true;
  return true;
}

/** Only a provider that the request has called can know its result. */
function lookupsIn(steps: readonly ObservedStep[], providers: readonly string[]): number {
  return steps.filter(({ at }) => at.kind === "lookup" && providers.includes(routeAt(at.place).dependency)).length;
}
