/** Builds races: chooses the barrier that releases a burst, and puts several keys into one burst. */
import type { Barrier } from "../../model/run/event.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { times } from "./attempts.ts";

/** Picks barriers round-robin, so that a few rounds use all of them. */
export function barrierOf({ barriers }: PlanContext, round: number): Barrier {
  return barriers[round % barriers.length] ?? barriers[0];
}

/**
 * One burst with several keys, named after the round. Use it for slow handlers, where racing one key at a time would
 * take too long.
 */
export function burstOfKeys(
  context: PlanContext,
  round: number,
  keys: number,
  attempts: (name: string) => readonly AttemptPlan[],
): Step {
  const names = times(keys, (number) => `r${round}-k${number}`);
  return { do: "burst", barrier: barrierOf(context, round), attempts: names.flatMap(attempts) };
}

/**
 * Sends two competing requests with one key sequentially, and then races a fresh pair. The race sends each only once,
 * so any conflict must come from the other request.
 */
export function rivalsInTurnAndRacing(
  context: PlanContext,
  rivals: (name: string) => readonly AttemptPlan[],
): readonly Step[] {
  return times(context.samples, (sample): readonly Step[] => {
    const inTurn = rivals(`s${sample}`);
    const racing = rivals(`s${sample}-race`);
    return [
      { do: "send", attempts: [...inTurn, ...inTurn] },
      { do: "burst", barrier: barrierOf(context, sample), attempts: racing },
      { do: "send", attempts: racing },
    ];
  }).flat();
}
