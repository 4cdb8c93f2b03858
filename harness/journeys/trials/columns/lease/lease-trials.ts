/** Trials that pause a request or its background job until its lease or lock has expired. */

import { baseNameOf } from "../../../../model/run/writes.ts";
import {
  failedTakeoverTrial,
  lateTakeoverTrial,
  leasePoints,
  leaseTrial,
  takeoverWrites,
} from "../../../plans/lease-plans.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import type { JourneyRoute, Phase } from "../../journey-route.ts";
import { leasedEffect } from "../../keys/key-experiments.ts";
import { hasUnseenWrites } from "../common-gaps.ts";
import { handlerOf, tryAll } from "../try-plans.ts";
import { leaseCandidates, pausesOf } from "./lease-candidates.ts";
import { tryStalledRecovery } from "./stalled-recovery.ts";

export const tryExpiredLeases: Phase = async (route, { triesJob }) => {
  const { run, contract, service, requests, baselines, target } = route;
  const { name, facts } = run;
  const { pauseMs = AGES_MS.claim } = service.target.file.journeys?.[facts.journey] ?? {};
  const handler = await handlerOf(run, name);
  const [first] = leasePoints(handler, false);
  const leaseMs = typeof contract?.leaseMs === "number" ? contract.leaseMs : undefined;
  const safeMs = first && (await longestSafePause(route, pausesOf(pauseMs, leaseMs, facts.keyLife?.forgotten?.keptMs)));
  const isOnce = requests.main.onceBy !== undefined;
  const tables = [...tablesIn((await baselines.of([name])).play.base).keys()];
  const changed = (await baselines.of([name, name])).trial.end.changes.map(({ place }) => baseNameOf(place));
  const { plans, unplanned } = leaseCandidates(handler, {
    pauseMs,
    safeMs,
    shortestMs: Math.min(...pausesOf(pauseMs, leaseMs)),
    isOnce,
    triesJob,
    hasUnseenWrites: hasUnseenWrites(handler, (await baselines.of([name])).trial.end.changes, run.records),
    hasQueue: target.gate.hasQueue,
    unchanged: tables.map(baseNameOf).filter((table) => !changed.includes(table)),
  });
  for (const { id, why } of unplanned)
    if (typeof why === "string") run.candidates.leaveOpen({ situation: "lease", id }, why);
    else run.candidates.settle({ situation: "lease", id }, why);
  await tryAll(run, plans);
  if (safeMs === undefined || first === undefined || !isOnce) return;
  if (!run.hasFailed("lease")) await tryTakeovers(route, first, safeMs);
  if (!run.hasFailed("lease")) await tryStalledRecovery(route, handler, safeMs);
};

/**
 * Pauses a duplicate just before it takes over an expired lease, and lets the original request finish.
 * The takeover must then notice that the work is done. Then lets a takeover fail before the original request goes on.
 */
async function tryTakeovers(route: JourneyRoute, point: ObservedStep, pauseMs: number): Promise<void> {
  const { run, name, plays, target } = route;
  const baseline = await handlerOf(run, name);
  const play = await plays.send({ ...leaseTrial(name, point, pauseMs), kind: "clean" }, (one) => takeSteps(one, 0));
  const writes = takeoverWrites(target.gate.observed, baseline);
  // Mark each trial as a guess, because the duplicate may never make this write.
  // The write that we observed may have come from the original request or from a background job.
  for (const takeover of writes) await run.try(lateTakeoverTrial(name, point, pauseMs, takeover), { isGuess: true });
  const hasTakenOver = play.hasRivalEnded && play.end.responses[0]?.reading === "success";
  const effect = hasTakenOver && !run.hasFailed("lease") ? await leasedEffect(route) : undefined;
  if (effect) await run.try(failedTakeoverTrial(name, effect, pauseMs), { isGuess: true });
}

/**
 * Finds the longest pause after which the service still remembers the idempotency key.
 * After a longer one, a retry rightly counts as a new request.
 */
async function longestSafePause(route: JourneyRoute, pauses: readonly number[]): Promise<number | undefined> {
  const { run, plays, target, learnt, baselines } = route;
  const { name, facts } = run;
  if (facts.repeat?.effect === "runs-again") return pauses[0];
  for (const ms of new Set(pauses)) {
    const play = await plays.send(sequenceTrial("clean", [name, name]), async (one) => {
      await one.send([name], 0);
      await plays.lookBeforeJobs(one);
      await one.ageTo(ms, false);
      await one.send([name], 0);
    });
    await plays.lookBeforeJobs(play);
    // The repeat may have queued a job. Wait until the job ends, to see whether it does the work a second time.
    if (facts.queues?.length) await target.waits.settle(learnt.quietMs, POLL_MS_MAX).then(() => play.look());
    const twice = (await baselines.of([name, name])).trial.end;
    const hasSameReading = play.end.responses[1]?.reading === twice.responses[1]?.reading;
    // Only extra writes show a second execution. Missing writes may come from a background job that has not finished.
    const [group, trial] = [run.record(), play.record()];
    const runsAgain = run.judge.runsAgain(group, trial) && run.judge.review(group, trial).hasSurplus;
    if (hasSameReading && !runsAgain) return ms;
  }
  return undefined;
}
