/**
 * Fills a store with other keys. The requests may use up a balance, or find their order paid. Then the values that
 * they change are put back, so that more of them succeed.
 */

import type { ReadResponse } from "../../../../model/run/route-facts.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { Play } from "../../../play/play.ts";
import type { Checkpoint } from "../../../play/state/checkpoint.ts";
import { CLIENTS, sendOtherKeys } from "../../experiments/requests/other-keys.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { putBack, topUp } from "./used-values.ts";

/** Sends requests from the state `first`, until `count` have succeeded, or until no more do. */
export async function fillStore(route: JourneyRoute, first: Checkpoint, count: number) {
  const { name, request, target, learnt } = route;
  let [asked, served, isUsedUp] = [0, 0, false];
  const next = async (responses: readonly ReadResponse[]): Promise<number> => {
    const successes = responses.filter(({ reading }) => reading === "success").length;
    [asked, served] = [asked + responses.length, served + successes];
    if (served >= count) return 0;
    // A refusal may be stored under its key too.
    if (isUsedUp && successes === 0) return asked < count ? CLIENTS.atOnce : 0;
    isUsedUp ||= successes < responses.length;
    if (isUsedUp) await putBack(route, () => request.before);
    return isUsedUp ? Math.max(1, successes) : CLIENTS.atOnce;
  };
  const play = new Play(route, sequenceTrial("clean", [name]), first);
  const sent = await sendOtherKeys(route, play, { count: 2 * count, next });
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
  if (isUsedUp) await topUp(route, first);
  return sent;
}
