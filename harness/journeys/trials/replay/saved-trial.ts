/** Reruns one trial that failed in an earlier run. That run counts as its first play, so one wrong result confirms it. */
import type { SavedTrial } from "../../../model/run/route-choice.ts";
import { isWrong } from "../../play/ending/ending.ts";
import { explainFailure } from "../../play/follow-up/explain-failure.ts";
import { secondPlay } from "../../play/follow-up/second-play.ts";
import type { RouteRun } from "../../play/route-run.ts";

/** Resolves to whether it fails. A missed breakpoint leaves no coverage gap, because a repair may have removed that step. */
export async function failsAgain(run: RouteRun, { plan, wrong }: SavedTrial): Promise<boolean> {
  const { player, findings } = run;
  const second = await secondPlay(player, plan);
  if (second === null) return false;
  const { play } = second;
  // The earlier run has ruled out noise for this harm. But the repair may be a recovery that takes time.
  const mayRecover = run.later.length > 0 || (plan.kind === "fault" && !second.review.isFinal);
  const needsExplanation = mayRecover || second.review.wrong.join() !== wrong.join();
  if (isWrong(second.review))
    await (needsExplanation ? explainFailure(player, plan, second) : player.reviewInFull(second));
  run.trials.push(play.record());
  const stillFails = (): boolean => player.review(play).level === "failure";
  if (!stillFails() || play.end.storedIn || play.end.slowPoll) return false;
  const [trial, review] = [player.named(plan), player.review(play)];
  findings.add(trial, review);
  const situation = player.situationOf(plan);
  const harm = { wrong: review.wrong, columns: review.columns };
  findings.addFailure({ ...trial, ...harm, situation, isSlow: play.isHanging, stillFails });
  return true;
}
