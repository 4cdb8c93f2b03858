/**
 * Injects an error into the retry of a finished request. If the lookup of the idempotency key fails, the service must
 * not treat the key as new, or as used with another payload.
 */

import { inTurn, trialOf } from "../../../../model/run/trial-steps.ts";
import { settled } from "../../../plans/planned-trial.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import type { Phase } from "../../journey-route.ts";
import { AFTER_FAILURE } from "../common-gaps.ts";
import { tryAll } from "../try-plans.ts";
import { errorTrials } from "./candidates.ts";

export const tryRetryErrors: Phase = async ({ request, run, name, baselines, plays, target, learnt }) => {
  if (request.onceBy === undefined) return;
  if (run.ignoresRepeats)
    return run.candidates.leaveOpen({ situation: "errors", id: "an error in a retry" }, AFTER_FAILURE);
  const { points } = await baselines.of([name]);
  await plays.send(sequenceTrial("clean", [name, name]), async (play) => {
    await play.send([name], 0);
    // Let the job end first. While a job runs, the retry's statements would be mistaken for background work.
    await target.waits.drain(learnt.quietMs);
    await target.waits.settle(learnt.quietMs, points.some(({ at }) => at.isLate) ? POLL_MS_MAX : 0);
    target.gate.reset();
    await play.send([name], 0);
  });
  const ofRetry = target.gate.observed.filter(({ at }) => ["read", "write"].includes(at.kind) && !at.isLate);
  const plans = errorTrials({ member: name, points: ofRetry }).map(({ steps, settledBy }) =>
    settled(trialOf("fault", [...inTurn([name]), ...steps], { expects: [[name]] }), settledBy),
  );
  await tryAll(run, plans);
};
