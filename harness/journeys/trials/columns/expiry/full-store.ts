/**
 * Retries a request after many requests with other keys. A store that keeps only its newest keys has forgotten it by
 * then, however young it is.
 */

import { onceFor } from "../../../../core/once-for.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { CLIENTS, sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import { hasOwnKey, type JourneyRoute, type Phase } from "../../journey-route.ts";
import { aged, CLEANUP_MS_MAX, runsAgainIn, tablesOfKey } from "./aged-key.ts";
import { whyNoOldKey } from "./retention-trials.ts";

/** Each store of keys is filled only once, because the requests cost time. */
const filledIn = onceFor((_: RestorableTarget) => new Set<string>());

export const tryFullStore: Phase = async (route, { isQuick }) => {
  const { run, name, target, checkpoints } = route;
  if (!hasOwnKey(route) || whyNoOldKey(route) !== undefined || run.hasFailed("retention")) return;
  // Such a key could expire by its age while the other requests run.
  if ((run.facts.keyLife?.forgotten?.keptMs ?? Infinity) < CLEANUP_MS_MAX.whole) return;
  const store = tablesOfKey(route).join();
  if (filledIn(target).has(store)) return;
  const extent = isQuick ? "quick" : "whole";
  const { checkpoint, otherKeys } = await afterOtherKeys(route, CLIENTS[extent], CLEANUP_MS_MAX[extent]);
  if (otherKeys === CLIENTS[extent]) filledIn(target).add(store);
  if (!(await runsAgainIn(route, checkpoint))) return;
  const story = `after ${name} and other keys`;
  checkpoints.set(story, checkpoint);
  const words = `${name} again, after ${otherKeys} requests with other keys`;
  await run.try(sequenceTrial("repeat", [name], { story, start: { after: name, otherKeys }, expects: [[]], words }));
};

/** Runs the request, then up to `count` others, and then the service's cleanup. It stops early if none succeeds. */
export async function afterOtherKeys(
  route: JourneyRoute,
  count: number,
  waitMs: number,
): Promise<{ readonly checkpoint: Checkpoint; readonly otherKeys: number }> {
  const { name, plays, target, learnt } = route;
  const play = await plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], 0));
  const sent = await sendOtherKeys(route, play, {
    count,
    isEnough: (responses) => responses.every(({ reading }) => reading !== "success"),
  });
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, target.polls.jobPeriodMs);
  return { checkpoint: await aged(route, await target.state.checkpoint(), 0, waitMs), otherKeys: sent.length };
}
