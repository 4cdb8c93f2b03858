/** Pauses a request until the service itself times out. The handler goes on afterwards, so its key must stay taken. */

import { onceFor } from "../../../../core/once-for.ts";
import { impossible } from "../../../../model/run/candidates.ts";
import { pointInWords } from "../../../../model/run/handler-words.ts";
import type { HandlerPoint, TrialPlan } from "../../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../../model/run/trial-steps.ts";
import { settled } from "../../../plans/planned-trial.ts";
import type { RestorableTarget } from "../../../play/service/restorable-target.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import type { Phase } from "../../journey-route.ts";
import { holdPoints } from "../../keys/key-experiments.ts";
import { HOLDS_MS } from "../errors/timeout-trials.ts";
import { claimedPoint } from "./lease-length.ts";

const NO_TIMEOUT = impossible("no-own-timeout", "the service was not seen to give up on a paused request");

/** A service that hides its timers costs a real wait. If it has outwaited one pause, its other routes get none. */
const patienceOf = onceFor((_: RestorableTarget) => ({ hasOutwaited: false }));

export const tryOwnTimeout: Phase = async (route, { isQuick }) => {
  const { run, name, request, plays, target } = route;
  if (request.onceBy === undefined) return;
  const claimed = await claimedPoint(route);
  const at = claimed ?? (await holdPoints(route))[0];
  // If a duplicate breaks a shorter pause, this one shows nothing new.
  if (at === undefined || run.hasFailed("duplicate-race"))
    return run.candidates.settle({ situation: "lease", id: "a pause beyond its own timeout" }, NO_TIMEOUT);
  const patience = patienceOf(target);
  const waitMs = claimed && !patience.hasOutwaited ? HOLDS_MS[isQuick ? "quick" : "whole"] : 0;
  const plan = ownTimeoutTrial(name, at, waitMs);
  let hasTimeout = false;
  await plays.send({ ...plan, kind: "clean" }, async (play) => {
    hasTimeout = await takeSteps(play, 0);
  });
  if (!hasTimeout && waitMs > 0) patience.hasOutwaited = true;
  await run.try(settled(plan, !hasTimeout && NO_TIMEOUT), { isGuess: true });
};

/** The service responds with an error, a duplicate comes, the handler goes on, and the client retries once more. */
function ownTimeoutTrial(member: string, at: HandlerPoint, timesOutWithinMs: number): TrialPlan {
  const pause = `${member} paused beyond its own timeout before the ${pointInWords(at)}, with its duplicate meanwhile`;
  const steps = [{ do: "overtake", members: [member, member], at, timesOutWithinMs } as const, ...inTurn([member])];
  return trialOf("interleaving", steps, { phrases: [pause, "a retry"] });
}
