/**
 * Sends requests with new keys until the service's own rate limit refuses one. That request did not run, so its retry
 * must be served once the limit has ended. A key layer that stores the 429 refuses it for ever.
 */

import { onceFor } from "../../../../core/once-for.ts";
import type { ReadResponse } from "../../../../model/run/route-facts.ts";
import { AFTER_RATE_LIMIT } from "../../../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { patienceMsOf } from "../../../play/ending/ending.ts";
import { TOO_MANY_REQUESTS } from "../../../play/play.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import { CLIENTS, sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import type { Screened } from "../../keys/key-play.ts";

/** Each service gets the requests at one route. Such a word in its code only adds the other routes. */
const RATE_LIMIT = /\b429\b|rate.?limit|throttl|too.?many.?requests/i;

const RETRY = { situation: "errors", id: "a retry after the rate limit" } as const;
const STILL_LIMITED = "the service's own rate limit did not end. Shorten its period in start.env";

/** The requests cost time, so the search may end at the first route that reaches no limit. */
const searchOf = onceFor((_: RestorableTarget) => ({ hasEnded: false }));

export const tryRateLimit: Phase = async (route, { isQuick }) => {
  const { run, service, target } = route;
  const search = searchOf(target);
  if (search.hasEnded || !hasOwnKey(route)) return;
  const retry = await retryAfterRateLimit(route, CLIENTS[isQuick ? "quick" : "whole"]);
  const triesAllRoutes = !isQuick && service.target.texts?.().some(({ text }) => RATE_LIMIT.test(text));
  search.hasEnded = retry === undefined && !triesAllRoutes;
  if (retry?.isSuspect) await run.try(retry.plan());
};

/** Reaches the rate limit, ends it, and retries the refused request. Undefined if the service has refused none. */
export async function retryAfterRateLimit(route: JourneyRoute, clientsMax: number): Promise<Screened | undefined> {
  const { run, plays, checkpoints } = route;
  const plan = await afterRefusal(route, clientsMax);
  if (plan === undefined) return undefined;
  // A restart ends a limit that counts in memory.
  const { end } = await plays.send({ ...plan, kind: "clean" }, (play) => takeSteps(play, 0), { restarts: true });
  const [isRefused = false, isStillLimited = false] = end.responses.map(isLimited);
  if (isRefused && isStillLimited) {
    run.candidates.leaveOpen(RETRY, STILL_LIMITED);
    // Without this state, a saved trial cannot count as repaired.
    checkpoints.delete(AFTER_RATE_LIMIT);
  }
  return { isSuspect: isRefused && !isStillLimited, plan: () => plan };
}

/**
 * Saves the state in which a refused client has waited for all of its patience, and plans its retries. The recorded
 * request comes between them, and shows that the limit has ended.
 */
async function afterRefusal(route: JourneyRoute, count: number): Promise<TrialPlan | undefined> {
  const { name, plays, requests, target, learnt } = route;
  const play = await plays.begin(sequenceTrial("clean", [name]));
  const next = (responses: readonly ReadResponse[]): number => (responses.some(isLimited) ? 0 : CLIENTS.atOnce);
  const sent = await sendOtherKeys(route, play, { count, next });
  const refused = sent.find(({ response }) => isLimited(response))?.request;
  await target.waits.drain(learnt.quietMs);
  if (refused === undefined) return undefined;
  await play.ageTo(Math.min(patienceMsOf(play), play.retentionMs / 2), false);
  await plays.keepAs(AFTER_RATE_LIMIT);
  const retry = `${name} with the key of a 429`;
  requests.set(retry, { ...refused, name: retry });
  const more = { story: AFTER_RATE_LIMIT, staysOnReplica: true, expects: [[retry, name]] } as const;
  return sequenceTrial("repeat", [retry, name, retry], more);
}

function isLimited(response: ReadResponse | undefined): boolean {
  return response?.status === TOO_MANY_REQUESTS;
}
