/**
 * Injects an error into the retry of a finished request.
 * A lookup of the key that fails must not count as an unknown key, or as another payload.
 */

import { baseNameOf } from "../../../../model/run/writes.ts";
import { inTurn, trialOf } from "../../../../plan/trials/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import { POLL_MS_MAX } from "../../../play/service/restorable-target.ts";
import type { Phase } from "../../journey-route.ts";

const POINTS_MAX = { quick: 2, whole: 8 };

export const tryRetryErrors: Phase = async ({ request, run }, { isQuick }) => {
  const { name, plays } = run;
  if (request.onceBy === undefined || run.hasFailed("repeat")) return;
  const { points } = await plays.of([name]);
  await plays.send(sequenceTrial("clean", [name, name]), async (play) => {
    await play.send([name], 0);
    // Let the job end first, because all steps beside a running job count as background work.
    await plays.target.drain(plays.quietMs);
    await plays.target.settle(plays.quietMs, points.some(({ at }) => at.isLate) ? POLL_MS_MAX : 0);
    plays.target.gate.reset();
    await play.send([name], 0);
  });
  const keyTables = (run.facts.evidence?.holdsKey ?? []).map(baseNameOf);

  const reads = plays.target.gate.observed.filter((one) => ["read", "write"].includes(one.at.kind) && !one.at.isLate);
  const ofKey = reads.filter(({ tables }) => tables.some((table) => table === ANY_TABLE || keyTables.includes(table)));
  for (const { at } of (isQuick && ofKey.length > 0 ? ofKey : reads).slice(-POINTS_MAX[isQuick ? "quick" : "whole"])) {
    const failing = { do: "fail", member: name, fault: { id: "write-refused", at } } as const;
    await run.try(trialOf("fault", [...inTurn([name]), failing], { expects: [[name]] }));
  }
};
