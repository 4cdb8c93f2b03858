/** Gives a trial its first play, and tries again if its hold or fault was not reached. */
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { isSamePoint } from "./point-names.ts";
import type { Played, TrialPlayer } from "./trial-player.ts";

/** A busy machine makes a play miss a late point now and then. */
const TRIES = 4;

/** `absent`: the service does not have the point, so the trial cannot occur. */
export async function reachedPlay(
  player: TrialPlayer,
  plan: TrialPlan,
  isGuess: boolean,
): Promise<Played | "missed" | "absent"> {
  const { gaps } = player.route;
  // After one missed trial the route cannot pass, so more tries would only cost time.
  for (let left = gaps.some(({ trial }) => trial) ? 2 : TRIES; left > 0; left -= 1) {
    const played = await player.play(plan, false);
    if (played !== null) return played;
    if (isGuess) return "absent";
    await player.control();
    if (isCachedRead(player, plan)) return "absent";
  }
  return "missed";
}

/** Call it after a control. The request no longer sends the read that the trial waits for. */
function isCachedRead({ route: { plays, name } }: TrialPlayer, { steps: [step] }: TrialPlan): boolean {
  if (step?.do !== "fail" && step?.do !== "overtake") return false;
  const [member = name, at] = step.do === "fail" ? [step.member, step.fault.at] : [step.members[0], step.at];
  const isOwnRead = member === name && !at.isLate && (at.kind === "read" || at.kind === "lookup");
  return isOwnRead && !plays.target.gate.heard.some((one) => isSamePoint(one.at, at));
}
