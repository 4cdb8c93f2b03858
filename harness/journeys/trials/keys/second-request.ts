/**
 * Some trials send a second, different request with the idempotency key of the first one. This file registers that
 * second request, together with the earlier requests that it needs.
 */

import type { StateChange } from "../../../model/run/state-changes.ts";
import type { Start } from "../../play/baselines/baselines.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { BuiltRival } from "../experiments/rivals/build-rival.ts";
import { joinRival, type Rivals } from "../experiments/rivals/join-rival.ts";
import { requestsUpToRival } from "../experiments/rivals/setup-requests.ts";
import { type JourneyRoute, join } from "../journey-route.ts";

export const IN_MEMORY = "the service keeps state in memory";

export interface SecondRequest extends Rivals {
  /** Registers a changed copy of the second request, so that trials and scripts can send it. Returns its name. */
  joinCopy(copy: FixedRequest): string;
}

/**
 * Registers the second request, so that trials can send it by name. Each `attempt` gets its own name, because results
 * are cached by request name, and a new attempt must not get the result of an earlier one.
 */
export function joinSecond(
  route: JourneyRoute,
  built: BuiltRival,
  rival: JourneyRequest,
  { words, attempt }: { readonly words: string; readonly attempt: number },
): SecondRequest {
  const { name, requests } = route;
  // `joinRival` caches its result for each `built` object. Pass a copy, so that a race trial that uses the same object
  // does not get the name that we choose here.
  const rivals = joinRival(route, { ...built }, rival, `${name} ${words}${attempt > 0 ? ` (${attempt + 1})` : ""}`);
  const earlier = requestsUpToRival.get(requests.named(rivals.rival))?.slice(0, -1) ?? [];
  const joinCopy = (copy: FixedRequest): string => {
    const joined = requests.named(join(route, copy));
    requestsUpToRival.set(joined, [...earlier, { ...rival, ...joined }]);
    return joined.name;
  };
  return { ...rivals, joinCopy };
}

/**
 * Sends the requests `sent` one after another without a fault, and returns what they change, except in tables of logs
 * and idempotency keys. Returns undefined if the service refuses one of the requests.
 */
export async function effectsOf(route: JourneyRoute, sent: readonly string[], from: Start = {}) {
  const { play, trial } = await route.baselines.of(sent, from);
  return play.open.length > 0 ? undefined : effectsIn(route, trial.end);
}

export function effectsIn(route: JourneyRoute, { changes }: Pick<JourneyRequest, "changes">): readonly StateChange[] {
  const {
    run: { records },
  } = route;
  return changes.filter(({ place }) => !records.includes(place));
}
