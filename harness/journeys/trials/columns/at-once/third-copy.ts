/**
 * Sends a third copy after a duplicate has ended, while the first request is still paused.
 * A duplicate that was turned away must not release the lock or the claim of the first request.
 */

import { trialOf } from "../../../../model/run/trial-steps.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { afterFirstEffect } from "../../../plans/route-plans.ts";
import { isWrong } from "../../../play/ending/ending.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { Played } from "../../../play/trial-player.ts";

/** Repeats a passed race of two duplicates with a third copy, if its duplicate ended during the pause. */
export async function tryThirdCopy(
  run: RouteRun,
  { play, review }: Played,
  points: readonly ObservedStep[],
  isQuick: boolean,
): Promise<void> {
  const { name, facts } = run;
  const [step] = play.trial.plan.steps;
  if (step?.do !== "overtake" || step.isAfter || step.at.isLate || String(step.members) !== String([name, name]))
    return;
  if (isWrong(review) || run.hasFailed("duplicate-race") || facts.repeat?.effect === "runs-again") return;
  const isTurnedAway = play.end.responses[0]?.reading !== "success";
  const hasClaim = afterFirstEffect(points).some(({ at }) => at === step.at);
  if (!play.hasRivalEnded || !(isTurnedAway || hasClaim)) return;
  // `--quick` pauses the first request right before its next write or call.
  // The request has passed its checks by then, so a race at that point does the most harm.
  const rest = points.slice(points.findIndex(({ at }) => at === step.at)).map(({ at }) => at);
  const effect = rest.find(({ kind, isLate }) => (kind === "write" || kind === "call") && !isLate);
  const plan = trialOf("interleaving", [
    { ...step, members: [name, name, name], at: isQuick ? (effect ?? step.at) : step.at },
  ]);
  if (run.trials.every(({ words }) => words !== plan.words)) await run.try(plan);
}
