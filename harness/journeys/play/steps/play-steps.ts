/** Executes the steps of a trial's plan, one after another. */

import { POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";
import { collide } from "./collide.ts";
import { failAt } from "./fail-at.ts";
import { overtake } from "./overtake.ts";
import { awaitsEarlierJob, replicaOfDelivery } from "./step-choices.ts";

/** Returns false if a breakpoint was missed. Between steps, waits for the polls with an interval up to `pollMsMax`. */
export async function takeSteps(play: Play, pollMsMax: number): Promise<boolean> {
  const { target, learnt, requests } = play.setting;
  const { steps, kind } = play.trial.plan;
  for (const [index, step] of steps.entries()) {
    if (index > 0) await target.waits.settle(learnt.quietMs, pollMsMax);
    if (awaitsEarlierJob(step, steps[index - 1])) {
      await target.waits.drain(learnt.quietMs);
      await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    }
    if ("agedMs" in step) {
      if (step.do === "deliver") await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
      await play.ageTo(step.agedMs, false);
      if (step.do === "deliver") await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
      // Reset the simulated time, because this step takes a new lease that must be able to expire too.
      delete play.end.agedMs;
    }
    if (step.do === "deliver" && step.members.length === 0) continue;
    const collision = step.do === "deliver" && kind !== "clean" && requests.get(step.members.join())?.collision;
    if (collision) await collide(play, collision);
    if (step.do === "deliver") await play.send(step.members, replicaOfDelivery(kind, index), step);
    else if (step.do === "overtake" ? !(await overtake(play, step)) : step.do !== "fail" || !(await failAt(play, step)))
      return false;
  }
  return true;
}
