/**
 * Runs trials that interleave two flows, such as two customers' checkouts. A plan cannot list their requests, because
 * each request depends on earlier responses. So the code that builds the flows registers a function that sends them.
 */

import { onceFor } from "../../../core/once-for.ts";
import type { FlowPlan } from "../../../model/run/flows.ts";
import type { Play, PlaySetting } from "../play.ts";

/** Sends the interleaved request sequences (flows) of a trial. Resolves to false if the play cannot be judged. */
type SendFlows = (play: Play, plan: FlowPlan) => Promise<boolean>;

/** For each route: the functions that send its flows. The key is a trial's `story`, the name of its pair of flows. */
export const flowSendersOf = onceFor((_: PlaySetting["requests"]) => new Map<string | undefined, SendFlows>());

export function takeFlowSteps(play: Play, flow: FlowPlan): Promise<boolean> {
  const { story } = play.trial.plan;
  const send = flowSendersOf(play.setting.requests).get(story);
  if (send === undefined) throw new Error(`no flows are ready ${story}`);
  return send(play, flow);
}
