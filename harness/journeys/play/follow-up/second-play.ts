/**
 * The confirmation run ("second play") repeats a trial that looked wrong.
 * A defect may be intermittent, so one correct rerun does not clear it.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { isWrong } from "../ending/ending.ts";
import type { Played, TrialPlayer } from "../trial-player.ts";
import { hasMovedKey, suspectsIn } from "./moved-keys.ts";

/**
 * The most reruns: for simultaneous requests, which can miss their race,
 * for other trials, and for the replay of a saved failure.
 */
const PLAYS_MAX = { burst: 8, other: 6, recipe: 2 };

/** Returns the first rerun that fails again, or else the last rerun. Null if no rerun could be judged. */
export async function secondPlay(player: TrialPlayer, plan: TrialPlan, first?: Played): Promise<Played | null> {
  const most = PLAYS_MAX[plan.kind === "at-once" ? "burst" : first || plan.isIntermittent ? "other" : "recipe"];
  const right: Played[] = [];
  const observation = String(first?.review.sites);
  let hasTriedKeys = first !== undefined && suspectsIn(first).length > 0;
  let hasAwaitedTimers = false;
  // An extra row may be a delayed write of another trial.
  // Let pending timers fire, so that they cannot confirm the failure.
  const awaitTimers = async (): Promise<void> => {
    if (!hasAwaitedTimers) await player.awaitTimers();
    hasAwaitedTimers = true;
  };
  for (let left = most; left > 0; left -= 1) {
    const isIntermittent = first !== undefined && right.length > 0;
    const second = await player.play(isIntermittent ? { ...plan, isIntermittent } : plan, true);
    if (second === null) continue;
    if (left > 1 && !hasAwaitedTimers && (await hasUnusualLateWrite(player, second))) {
      await awaitTimers();
      continue;
    }
    // No earlier play of this run has shown the wrong call. The experiment overwrites the stores, so a rerun follows.
    if (!hasTriedKeys && isWrong(second.review) && suspectsIn(second).length > 0) {
      if (await hasMovedKey(player, plan, second)) return null;
      [hasTriedKeys, left] = [true, left + 1];
      continue;
    }
    if (isWrong(second.review)) {
      if (isIntermittent) second.play.end.frequency = { failed: 2, tries: right.length + 2 };
      return second;
    }
    right.push(second);
    if (plan.kind === "fault" && player.unconfirmed.has(observation)) break;
    // A race gets one more rerun than a fault, because it may interleave differently.
    const isEnough = plan.kind === "fault" || (plan.kind !== "at-once" && right.length > 1);
    if (isEnough && (first ? hasRecovered(second, first.review) : !plan.isIntermittent)) break;
    if (first?.review.hasSurplus && plan.kind !== "at-once") await awaitTimers();
  }
  if (first && plan.kind === "fault" && right.length === most) player.unconfirmed.add(observation);
  return right.at(-1) ?? null;
}

/** Whether the run that has just ended has extra data and a background write, although the route has no background work. */
async function hasUnusualLateWrite(
  { route: { setting, name } }: TrialPlayer,
  { play, review }: Played,
): Promise<boolean> {
  const { observed, job } = setting.target.gate;
  const isLate = ({ at, isDurable }: ObservedStep) => at.isLate && isDurable;
  const mayBeStray = isWrong(review) && review.hasSurplus && !play.trial.plan.waitsMs;
  if (!mayBeStray || job.worker !== undefined || !observed.some(isLate)) return false;
  return !(await setting.baselines.of([name])).points.some(isLate);
}

/** Whether the rerun passed through the wrong state of the first run, and then became correct during its longer waits. */
export function hasRecovered({ play, review }: Played, first: TrialReview): boolean {
  return !isWrong(review) && first.sites.every((site) => play.sitesOnTheWay.has(site));
}
