/** Retries on a replica that may have its own database. */

import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Phase } from "../../journey-route.ts";

/**
 * Sends the retry to a replica that other trials skip because it behaves differently.
 * If that replica accepts the request at all, it must recognize the used key.
 */
export const tryOtherReplica: Phase = async ({ run, request }) => {
  const { plays, name } = run;
  const isLeftOut = plays.replicas < plays.tools.stage.running.urls.length;
  if (!isLeftOut || request.onceBy === undefined || run.hasFailed("repeat")) return;
  const alone = await plays.send(sequenceTrial("clean", [name], { crossesReplicas: true }), (one) =>
    one.send([name], 1),
  );
  await plays.lookBeforeJobs(alone);
  if (alone.open.length > 0) return;
  const words = `${name}, then again on another replica`;
  await run.try(sequenceTrial("repeat", [name, name], { crossesReplicas: true, expects: [[name]], words }));
};
