/** Trials in which a provider does the work, and responds only after the service has given up. */

import { implied } from "../../../../model/run/candidates.ts";
import { type PlannedTrial, settled } from "../../../plans/planned-trial.ts";
import { faultTrial, type Handler, type ObservedStep } from "../../../plans/route-plans.ts";
import { unlessPlayed } from "../../earlier-work.ts";
import type { Extent, Phase } from "../../journey-route.ts";
import { handlerOf, listed, withoutTriedJobs } from "../try-plans.ts";
import { callsOf } from "./failure-trials.ts";

/**
 * How long the mock of a provider delays its response, so that the service's call to it times out. Services often use a
 * timeout of 5 s or 30 s, so each delay is slightly longer than one of these.
 */
export const HOLDS_MS = { quick: 6_000, whole: 35_000 };

const REPEATED_CALL = implied(
  "repeated-call",
  "the first call to this endpoint meets the timeout, and another trial loses the reply to this call",
);
const LONGER_TIMEOUT = implied(
  "longer-timeout",
  "the service outwaited its provider, and a lost reply leaves the same call in doubt as a later timeout does",
);

export const tryTimeouts: Phase = async (route, extent) => {
  const { run, target } = route;
  const { outwaited } = target.noise;
  const calls = await callsOf(route, { ...extent, triesJob: true });
  const points = (await handlerOf(run, run.name)).points.filter(({ at }) => calls.includes(at));
  const plans = timeoutTrials({ member: run.name, points }, extent, outwaited);
  for (const plan of listed(run, plans)) {
    const rule = await unlessPlayed(run, plan, async () => ruleOfLongerTimeout((await run.try(plan))?.play.end));
    const [point, name] = [points[plans.indexOf(plan)], run.candidateOf(plan)];
    if (!rule || !point) continue;
    if (!outwaited.has(endpointOf(point))) outwaited.set(endpointOf(point), run.name);
    run.candidates.settle({ ...name, id: `${name.id}, for longer` }, rule);
  }
};

/**
 * Plans a timeout trial for each call, even if another route calls the same endpoint, because routes handle timeouts
 * with their own code. These trials are slow, because the mock delays its reply in real time. So they use a shorter
 * delay for an endpoint in `outwaited` at which another route has already waited without timing out.
 */
export function timeoutTrials(
  { member, points: calls }: Handler,
  extent: Pick<Extent, "isQuick" | "triesJob">,
  outwaited: ReadonlyMap<string, string>,
): readonly PlannedTrial[] {
  const plans = calls.map((call) => {
    const { at } = call;
    const isShort = extent.isQuick || (outwaited.get(endpointOf(call)) ?? member) !== member;
    const holdsMs = HOLDS_MS[isShort ? "quick" : "whole"];
    const first = calls.find((one) => endpointOf(one) === endpointOf(call) && one.at.isLate === at.isLate);
    return settled(
      faultTrial(member, { id: "reply-lost", form: "timeout", at, holdsMs }),
      call !== first && REPEATED_CALL,
    );
  });
  return withoutTriedJobs(plans, extent);
}

export function ruleOfLongerTimeout(end: { readonly hasOutwaitedProvider?: true } | undefined) {
  return end?.hasOutwaitedProvider && LONGER_TIMEOUT;
}

/**
 * Identifies a call's endpoint by its path too, because a mock may serve all paths under one route such as `POST /*`.
 */
function endpointOf({ at, path }: ObservedStep): string {
  return `${at.place} ${path}`;
}
