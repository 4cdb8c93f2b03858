/**
 * Races two retries after an error. The first retry takes over the idempotency key, at once or when the lease has
 * expired. The second retry arrives at each write of that takeover, and right before the effect. The service must not
 * let both do the work.
 */

import { trialOf } from "../../../../model/run/trial-steps.ts";
import { takeoverWrites } from "../../../plans/lease-plans.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { isSamePoint } from "../../../play/gate/point-names.ts";
import { failAt } from "../../../play/steps/fail-at.ts";
import { unlessPlayed } from "../../earlier-work.ts";
import type { Phase } from "../../journey-route.ts";
import { effectPoint } from "../../keys/key-experiments.ts";
import { AFTER_FAILURE } from "../common-gaps.ts";
import { handlerOf, listed } from "../try-plans.ts";

export const tryRetryRaces: Phase = async (route) => {
  const { request, run, name, plays, target, learnt } = route;
  const at = request.onceBy ? await effectPoint(route) : undefined;
  if (at?.statement === undefined) return;
  if (run.hasFailed("duplicate-race"))
    return run.candidates.leaveOpen({ situation: "errors", id: "two retries at once" }, AFTER_FAILURE);
  const fault = { id: at.kind === "call" ? "call-failed" : "write-refused", at } as const;
  const failing = { do: "fail", member: name, fault } as const;
  let observed: readonly ObservedStep[] = [];
  let aged: { readonly agedMs: number } | undefined;
  await plays.send(trialOf("clean", [failing]), async (play) => {
    if (!(await failAt(play, failing)) || play.open.length === 0) return;
    await target.waits.settle(learnt.quietMs);
    for (const agedMs of [0, AGES_MS.lease, AGES_MS.claim]) {
      if (agedMs > 0) await play.ageTo(agedMs, false);
      target.gate.reset();
      await play.send([name], 0);
      if (agedMs > 0 && play.open.length > 0) continue;
      observed = [...target.gate.observed];
      if (agedMs > 0) aged = { agedMs };
      if (play.open.length === 0 || play.isHanging) return;
    }
  });
  const takeovers = takeoverWrites(observed, await handlerOf(run, name));
  const race = { do: "overtake", members: [name, name], ...aged } as const;
  // Two retries race to take over the idempotency key of a failed request.
  // Resume the paused retry after the other retry has finished, and in a second trial while it still runs.
  // Faulty code may respect a completed key, but take over a key whose request is still running.
  const atTakeover = takeovers.flatMap((one) => [
    { ...race, at: one.at },
    { ...race, at: one.at, untilPassed: true as const },
  ]);
  const isTakeover = aged !== undefined || takeovers.length > 0;
  const atEffect = isTakeover && observed.some((one) => isSamePoint(one.at, at)) ? [{ ...race, at }] : [];
  // The breakpoint may never be hit, because a background job may take over the idempotency key before the retry does.
  const isGuess = aged !== undefined && target.polls.size > 0;
  const plans = [...atTakeover, ...atEffect].map((step) => trialOf("fault", [failing, step]));
  for (const plan of listed(run, plans))
    await unlessPlayed(run, plan, async () => void (await run.try(plan, { isGuess })));
};
