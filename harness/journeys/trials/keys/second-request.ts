/** Prepares a second request, with its setup, for the trials that send it with a used idempotency key. */

import type { StateChange } from "../../../model/run/state-changes.ts";
import type { Start } from "../../play/clean/clean-plays.ts";
import type { FixedRequest } from "../../play/play.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { BuiltRival } from "../experiments/rivals/build-rival.ts";
import { joinRival, type Rivals } from "../experiments/rivals/join-rival.ts";
import { requestsUpToRival } from "../experiments/rivals/setup-requests.ts";
import { type JourneyRoute, join } from "../journey-route.ts";

export const IN_MEMORY = "the service keeps state in memory";

export interface SecondRequest extends Rivals {
  /** Registers a changed copy of the rival, so that trials and scripts can send it. */
  joinCopy(copy: FixedRequest): string;
}

/** Registers the second request. Each `attempt` gets its own name, because baselines are cached by name. */
export function joinSecond(
  route: JourneyRoute,
  built: BuiltRival,
  rival: JourneyRequest,
  { words, attempt }: { readonly words: string; readonly attempt: number },
): SecondRequest {
  const { plays, name } = route.run;
  // Pass a copy of `built`, so that a race with the same setup keeps its own name.
  const rivals = joinRival(route, { ...built }, rival, `${name} ${words}${attempt > 0 ? ` (${attempt + 1})` : ""}`);
  const earlier = requestsUpToRival.get(plays.requestOf(rivals.rival))?.slice(0, -1) ?? [];
  const joinCopy = (copy: FixedRequest): string => {
    const joined = plays.requestOf(join(route, copy));
    requestsUpToRival.set(joined, [...earlier, { ...rival, ...joined }]);
    return joined.name;
  };
  return { ...rivals, joinCopy };
}

/** Returns the changes of a clean sequence, without logs and keys. Undefined if one of its requests is refused. */
export async function effectsOf(route: JourneyRoute, sent: readonly string[], from: Start = {}) {
  const { play, trial } = await route.run.plays.of(sent, from);
  return play.open.length > 0 ? undefined : effectsIn(route, trial.end);
}

export function effectsIn(
  { run: { records } }: JourneyRoute,
  { changes }: Pick<JourneyRequest, "changes">,
): readonly StateChange[] {
  return changes.filter(({ place }) => !records.includes(place));
}
