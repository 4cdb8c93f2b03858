/** Leaves a request unfinished, for a background job to recover. */

import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { errorAt } from "../../plans/route-plans.ts";
import type { Play } from "../play.ts";
import { sendBeforeJob } from "./delayed-job.ts";
import { failAt } from "./fail-at.ts";

/**
 * Fails the request at `at`, and simulates `agedMs`. The polls wait meanwhile, so the recovery begins only afterwards.
 * Returns false if the request has missed that step, or has succeeded in spite of the error.
 */
export async function abandonAt(play: Play, member: string, at: HandlerPoint, agedMs: number): Promise<boolean> {
  const { target, learnt } = play.setting;
  let isAbandoned = false;
  const beforeJob = async (): Promise<void> => {
    isAbandoned = (await failAt(play, { do: "fail", member, fault: errorAt(at) })) && play.open.length > 0;
    await target.waits.settle(learnt.quietMs);
    if (isAbandoned) await play.ageTo(agedMs, false);
  };
  await sendBeforeJob(play, [], { beforeJob });
  play.end.hasLateFault = true;
  return isAbandoned;
}
