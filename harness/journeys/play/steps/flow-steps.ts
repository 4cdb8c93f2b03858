/** The requests of a flow depend on the responses before them, so its experiment registers the code that sends them. */

import { onceFor } from "../../../core/once-for.ts";
import type { FlowPlan } from "../../../model/run/flows.ts";
import type { Play, PlaySetting } from "../play.ts";

/** Resolves to false if the play cannot be judged. */
type SendFlows = (play: Play, plan: FlowPlan) => Promise<boolean>;

/** For each route, by the story of its trials. */
export const flowSendersOf = onceFor((_: PlaySetting) => new Map<string | undefined, SendFlows>());

export function takeFlowSteps(play: Play, flow: FlowPlan): Promise<boolean> {
  const { story } = play.trial.plan;
  const send = flowSendersOf(play.setting).get(story);
  if (send === undefined) throw new Error(`no flows are ready ${story}`);
  return send(play, flow);
}
