/**
 * Sends requests with new keys until the service's own rate limit refuses one. That request did not run, so its retry
 * must be served once the limit has ended. A key layer that stores the 429 refuses it for ever.
 */

import { randomBytes } from "node:crypto";
import { onceFor } from "../../../../core/once-for.ts";
import { AFTER_RATE_LIMIT } from "../../../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { patienceMsOf } from "../../../play/ending/ending.ts";
import { type Play, TOO_MANY_REQUESTS } from "../../../play/play.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import { copyOf } from "../../experiments/requests/variants.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { freshKey, withFreshKey } from "../../keys/key-place.ts";
import type { Screened } from "../../keys/key-play.ts";

/** The most requests. Only a few go at once, because more could fill the service's pool of connections. */
export const CLIENTS = { quick: 48, whole: 120, atOnce: 6 };
/** Each service gets those requests at one route. Such a word in its code only adds the other routes. */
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
  const [isRefused = false, isLimited = false] = end.responses.map(({ status }) => status === TOO_MANY_REQUESTS);
  if (isRefused && isLimited) {
    run.candidates.leaveOpen(RETRY, STILL_LIMITED);
    // Without this state, a saved trial cannot count as repaired.
    checkpoints.delete(AFTER_RATE_LIMIT);
  }
  return { isSuspect: isRefused && !isLimited, plan: () => plan };
}

/**
 * Saves the state in which a refused client has waited for all of its patience, and plans its retries. The recorded
 * request comes between them, and shows that the limit has ended.
 */
async function afterRefusal(route: JourneyRoute, clientsMax: number): Promise<TrialPlan | undefined> {
  const { name, plays, requests, target, learnt } = route;
  const play = await plays.begin(sequenceTrial("clean", [name]));
  const clients = Array.from({ length: clientsMax }, (_, at) => withNewKey(route, `(client ${at + 1})`));
  for (const client of clients) requests.set(client.name, client);
  try {
    const refused = await firstRefused(play, clients);
    await target.waits.drain(learnt.quietMs);
    if (refused === undefined) return undefined;
    await play.ageTo(Math.min(patienceMsOf(play), play.retentionMs / 2), false);
    await plays.keepAs(AFTER_RATE_LIMIT);
    const retry = `${name} with the key of a 429`;
    requests.set(retry, { ...refused, name: retry });
    const sent = [retry, name, retry];
    return sequenceTrial("repeat", sent, { story: AFTER_RATE_LIMIT, staysOnReplica: true, expects: [[retry, name]] });
  } finally {
    for (const client of clients) requests.delete(client.name);
  }
}

async function firstRefused(play: Play, clients: readonly FixedRequest[]): Promise<FixedRequest | undefined> {
  for (let from = 0; from < clients.length && !play.isHanging; from += CLIENTS.atOnce) {
    const names = clients.slice(from, from + CLIENTS.atOnce).map(({ name }) => name);
    const responses = await play.send(names, 0, { isOneReplica: true });
    const { member } = responses.find(({ status }) => status === TOO_MANY_REQUESTS) ?? {};
    if (member !== undefined) return clients.find(({ name }) => name === member);
  }
  return undefined;
}

function withNewKey({ request }: JourneyRoute, words: string): FixedRequest {
  const { key: old = "" } = request;
  const key = freshKey(old, randomBytes(4).toString("hex"));
  return { ...copyOf(request, words, withFreshKey(request.request, old, key)), key };
}
