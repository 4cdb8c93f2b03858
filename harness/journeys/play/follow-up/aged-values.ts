/** Excuses a failure that Idemproof has caused itself, by backdating a timestamp from which the service derives a key. */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { learnKeptTimes } from "../baselines/kept-times.ts";
import type { Played, TrialPlayer } from "../trial-player.ts";

/** Whether the trial failed only because a timestamp was backdated. If so, that column is no longer backdated. */
export async function isCausedByAge(player: TrialPlayer, plan: TrialPlan, wrong: Played): Promise<boolean> {
  if (plan.kind !== "fault") return false;
  const { setting, facts, omitted, candidates } = player.route;
  const kept = await learnKeptTimes(setting, wrong, async () => {
    const played = await player.play(plan, false);
    return played && { ...played, review: await player.reviewInFull(played) };
  });
  if (kept === undefined) return false;
  const sites = kept.sites.join(", ");
  const reason = "because the service recovers rightly only if those values stay as they are";
  omitted.add(`the trials of ${facts.route} did not age ${sites}, ${reason}`);
  candidates.leaveOpen(
    { situation: "lease", id: `an old ${sites}` },
    `${sites} was not aged, because the service derives a value from it. Store that value in a column of its own`,
  );
  if (!kept.isProved)
    candidates.leaveOpen(
      { situation: player.situationOf(plan), id: `a retry with an old ${sites}` },
      `a retry did harm only when ${sites} was aged. If the key of a call depends on that age, this is a defect. Store the key with the first request`,
      { blocksPass: true },
    );
  return true;
}
