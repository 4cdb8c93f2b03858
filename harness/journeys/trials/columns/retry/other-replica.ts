/** Retries on a replica that may have its own database. */

import { type CandidateRule, impossible } from "../../../../model/run/candidates.ts";
import { settled } from "../../../plans/planned-trial.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import type { Phase } from "../../journey-route.ts";

const ONE_REPLICA = impossible("bound-to-replica", "the other replica refuses even the first request");

/**
 * Sends the retry to a replica that other trials skip because it behaves differently from the first replica.
 * If that replica accepts the request on its own, it must also recognize an idempotency key used on the first replica.
 */
export const tryOtherReplica: Phase = async ({ run, request, name, learnt, service, plays }) => {
  const isLeftOut = learnt.replicas < service.running.urls.length;
  if (!isLeftOut || request.onceBy === undefined || run.ignoresRepeats) return;
  const alone = await plays.send(sequenceTrial("clean", [name], { crossesReplicas: true }), (one) =>
    one.send([name], 1),
  );
  await plays.lookBeforeJobs(alone);
  const words = `${name}, then again on another replica`;
  const plan = sequenceTrial("repeat", [name, name], { crossesReplicas: true, expects: [[name]], words });
  await run.try(settled(plan, ruleOfReplica(alone)));
};

/** Returns the rule that skips this trial if the other replica did not accept the request even on its own. */
export function ruleOfReplica({ open }: Pick<Play, "open">): CandidateRule | undefined {
  return open.length > 0 ? ONE_REPLICA : undefined;
}
