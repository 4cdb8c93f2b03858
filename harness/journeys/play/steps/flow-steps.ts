/** Lets an experiment register the code that sends a flow's requests, because each depends on earlier responses. */

import { onceFor } from "../../../core/once-for.ts";
import type { FlowPlan } from "../../../model/run/flows.ts";
import type { Play, PlaySetting } from "../play.ts";

/** Sends the flows of a trial. Resolves to false if the play cannot be judged. */
type SendFlows = (play: Play, plan: FlowPlan) => Promise<boolean>;

/** The registered senders of each route, keyed by the `story` of their trials. */
export const flowSendersOf = onceFor((_: PlaySetting) => new Map<string | undefined, SendFlows>());

export function takeFlowSteps(play: Play, flow: FlowPlan): Promise<boolean> {
  const { story } = play.trial.plan;
  const send = flowSendersOf(play.setting).get(story);
  if (send === undefined) throw new Error(`no flows are ready ${story}`);
  return send(play, flow);
}
