/** Runs a trial, and tries again if the service did not reach its breakpoint. */

import { impossible } from "../../model/run/candidates.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { ObservedStep } from "../plans/route-plans.ts";
import type { Played, TrialPlayer } from "./trial-player.ts";

/** On a busy machine, a trial sometimes misses a breakpoint in background work, so it gets several tries. */
const TRIES = 4;

export const OPTIONAL_STEP = impossible("optional-step", "the request now does its work without that step");

/** Returns `absent` if the service does not run the step with the breakpoint, and `missed` if all tries failed to hit it. */
export async function reachedPlay(
  player: TrialPlayer,
  plan: TrialPlan,
  isGuess: boolean,
): Promise<Played | "missed" | "absent"> {
  const { gaps } = player.route;
  let withoutPoint = 0;
  // After one missed trial the route cannot pass, so more tries would only cost time.
  for (let left = gaps.some(({ trial }) => trial) ? 2 : TRIES; left > 0; left -= 1) {
    const played = await player.play(plan, false);
    if (played !== null) return played;
    if (isGuess) return "absent";
    if (await worksWithoutPoint(player, plan)) withoutPoint += 1;
    await player.control();
    if (withoutPoint === 2) return "absent";
  }
  return "missed";
}

/**
 * Whether the request that has just missed its breakpoint did all its work without that statement,
 * and without another write in its place. The statement is then optional, such as one that fills a cache.
 */
async function worksWithoutPoint({ route: { setting }, missedPlay }: TrialPlayer, plan: TrialPlan): Promise<boolean> {
  const step = plan.steps.at(-1);
  if (missedPlay?.open.length !== 0 || (step?.do !== "fail" && step?.do !== "overtake")) return false;
  const [member = "", at] = step.do === "fail" ? [step.member, step.fault.at] : [step.members[0], step.at];
  if (at.isLate || at.statement === undefined) return false;
  if (at.kind === "read" || at.kind === "lookup") return true;
  const writes = setting.target.gate.observed.filter((one) => one.at.kind === "write" || one.at.kind === "call");
  const changes = await missedPlay.look();
  const { points, trial } = await setting.baselines.of([member], plan);
  const isUsual = (one: ObservedStep) => points.some((usual) => usual.at.statement?.name === one.at.statement?.name);
  const ends = [trial.end.changes, trial.end.beforeJobs ?? trial.end.changes];
  return (
    writes.length > 0 &&
    writes.every(isUsual) &&
    ends.some((end) => setting.comparison.differences(changes, end, [member]).length === 0)
  );
}
