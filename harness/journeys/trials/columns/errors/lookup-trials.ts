/**
 * After a fault, a service may ask its provider whether a call went through before it calls again.
 * These trials test that lookup: it fails, or it finds another user's object with the same idempotency key.
 */
import { routeAt } from "../../../../model/run/outbound.ts";
import type { HandlerFault, HandlerPoint, TrialPlan } from "../../../../model/run/trial-plan.ts";
import { trialOf } from "../../../../model/run/trial-steps.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import { effectAlone } from "../../experiments/requests/lone-effect.ts";
import { asOtherUsers } from "../../experiments/requests/variants.ts";
import { isShared, type JourneyRoute, join, type Phase } from "../../journey-route.ts";
import { tryAll } from "../try-plans.ts";

export const tryLookups: Phase = async (route) => {
  const { run, service, target } = route;
  const { calls = [] } = service.running.dependencies?.log ?? {};
  const hasLookups = ({ place }: HandlerPoint): boolean =>
    calls.some(({ dependency, result }) => result === "read" && dependency === routeAt(place).dependency);
  for (const at of (await callsOf(route)).filter(hasLookups)) {
    const plans = await failedLookups(route, at);
    // The breakpoint may never be hit, because a background job may take over the idempotency key before the retry does.
    for (const plan of plans) await run.try(plan, { isGuess: target.polls.size > 0 });
    if (plans.length > 0) await tryAll(run, await otherUserPlans(route, at));
  }
};

/** Lists the outgoing calls that the request makes before it responds. Empty if the route is not idempotent. */
async function callsOf({ run: { name, facts }, baselines }: JourneyRoute): Promise<readonly HandlerPoint[]> {
  if (facts.repeat?.effect === "runs-again") return [];
  const { points } = await baselines.of([name]);
  return points.flatMap(({ at }) => (at.kind === "call" && !at.isLate && at.statement?.nth === 1 ? at : []));
}

/** Plans trials in which the reply to a call is lost, the lease expires, and then the retry's status lookup fails. */
async function failedLookups({ name, plays, target }: JourneyRoute, at: HandlerPoint): Promise<readonly TrialPlan[]> {
  const lost = failing(name, { id: "reply-lost", at });
  for (const agedMs of [AGES_MS.lease, AGES_MS.claim]) {
    const play = await plays.begin(lost);
    if (!(await takeSteps(play, 0)) || play.open.length === 0) return [];
    await play.ageTo(agedMs, false);
    const { length } = target.gate.observed;
    await play.send([name], 0);
    const lookups = target.gate.observed.slice(length).filter((one) => one.at.kind === "lookup" && !one.at.isLate);
    await plays.lookBeforeJobs(play);
    if (play.guesses.length > 0) return [];
    if (play.open.length === 0)
      return lookups.map((one) =>
        trialOf("fault", [
          ...lost.steps,
          { do: "fail", member: name, fault: { id: "call-failed", at: one.at }, agedMs },
        ]),
      );
  }
  return [];
}

/**
 * Plans a trial in which a second user sends the same key, and the outgoing call fails.
 * The retry's lookup must not find the first user's object.
 */
async function otherUserPlans(route: JourneyRoute, at: HandlerPoint): Promise<readonly TrialPlan[]> {
  const { request, run, all, plays, checkpoints, baselines } = route;
  if (request.key === undefined || isShared(route, "caller") || run.hasFailed("other-user")) return [];
  // Skip routes that keep state in process memory, because restoring a later checkpoint would not bring that state back.
  if (plays.losesMemory) return [];
  const from = { story: `after ${request.name}`, start: { after: request.name } };
  checkpoints.set(from.story, request.after);
  for (const other of asOtherUsers(request, all)) {
    if ((await effectAlone(route, other)) !== "other") continue;
    const { points } = await baselines.of([join(route, other)], from);
    const call = points.find((one) => one.at.place === at.place);
    if (call !== undefined) return [failing(other.name, { id: "call-failed", at: call.at }, from)];
  }
  return [];
}

function failing(member: string, fault: HandlerFault, from: Pick<TrialPlan, "story" | "start"> = {}): TrialPlan {
  const plan = trialOf("fault", [{ do: "fail", member, fault }], from);
  return from.story === undefined ? plan : { ...plan, words: `${plan.words}, ${from.story}` };
}
