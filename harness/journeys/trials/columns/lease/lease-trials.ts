/** Trials that pause a request or its background job until its lease or lock has expired. */

import {
  AFTER_LEASE_MS,
  lateFailureTrial,
  lateTakeoverTrial,
  leasePoints,
  leaseTrial,
  takeoverWrites,
} from "../../../plans/lease-plans.ts";
import type { Handler, ObservedStep } from "../../../plans/route-plans.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { POLL_MS_MAX } from "../../../play/service/restorable-target.ts";
import { takeSteps } from "../../../play/steps/play-steps.ts";
import type { Phase } from "../../journey-route.ts";
import { isObserved, LEFT_BY_QUICK, UNOBSERVED } from "../common-gaps.ts";
import { handlerOf, tryAll } from "../try-plans.ts";

const LEASE_IN_QUEUE =
  "no lease of a job expired while its worker was held, because a queue in Redis keeps those leases";

export function countLeaseTrials(handler: Handler, isQuick: boolean): number {
  return 2 * leasePoints(handler, false, isQuick).length + leasePoints(handler, true, isQuick).length;
}

export const tryExpiredLeases: Phase = async ({ run, contract }, { isQuick, triesJob }) => {
  const { name, plays, facts } = run;
  const { pauseMs = AGES_MS.claim } = plays.tools.stage.target.file.journeys?.[facts.journey] ?? {};
  if (pauseMs === 0)
    return run.noteGap("lease", "limit", "no lease expired while its owner was held, because pauseMs is 0");
  const handler = await handlerOf(run, name);
  const requestPoints = leasePoints(handler, false, isQuick);
  const jobPoints = triesJob ? leasePoints(handler, true, isQuick) : [];
  const { hasQueue } = plays.target.gate;
  const promised = typeof contract?.leaseMs === "number" ? [contract.leaseMs + AFTER_LEASE_MS] : [];
  const { keptMs = Infinity } = facts.keyLife?.forgotten ?? {};
  const pauses = [pauseMs, AGES_MS.lease, ...promised].filter((ms) => ms <= pauseMs).sort((one, other) => other - one);
  const inRetention = pauses.filter((ms) => ms <= keptMs || promised.includes(ms));
  const safeMs = requestPoints.length > 0 ? await longestSafePause(run, inRetention) : undefined;
  if (requestPoints.length > 0 && safeMs === undefined)
    run.noteGap("lease", "limit", forgottenSoon(Math.min(...pauses)));
  if (jobPoints.length > 0 && hasQueue) run.noteGap("lease", "partial", LEASE_IN_QUEUE);
  if (requestPoints.length + jobPoints.length === 0) {
    if (!isObserved(handler)) run.noteGap("lease", "limit", UNOBSERVED);
    else if (leasePoints(handler, true, isQuick).length > 0) run.noteGap("lease", "limit", LEFT_BY_QUICK);
    else run.noteGap("lease", "impossible", "it commits no claim before its work");
  }
  const failing = plays.main.onceBy
    ? requestPoints.filter(({ at }, index) => !isQuick || index === 0 || at.kind === "call")
    : [];
  const plans = [
    ...(safeMs === undefined ? [] : requestPoints.map((point) => leaseTrial(name, point, safeMs))),
    ...(safeMs === undefined ? [] : failing.map((point) => lateFailureTrial(name, point, safeMs))),
    ...(hasQueue ? [] : jobPoints.map((point) => leaseTrial(name, point, pauseMs))),
  ];
  await tryAll(run, plans);
  if (safeMs !== undefined && failing[0] && !run.hasFailed("lease")) await tryLateTakeover(run, failing[0], safeMs);
};

/**
 * Pauses a duplicate just before it takes over an expired lease, and lets the original request finish.
 * The takeover must then notice that the work is done.
 */
async function tryLateTakeover(run: RouteRun, point: ObservedStep, pauseMs: number): Promise<void> {
  const { name, plays } = run;
  const baseline = await handlerOf(run, name);
  await plays.send({ ...leaseTrial(name, point, pauseMs), kind: "clean" }, (play) => takeSteps(play, 0));
  const [takeover] = takeoverWrites(plays.target.gate.observed, baseline);
  // The breakpoint is a guess, because the observed write may belong to the original request or to a background job.
  if (takeover) await run.try(lateTakeoverTrial(name, point, pauseMs, takeover), { isGuess: true });
}

/**
 * Finds the longest pause after which the service still remembers the idempotency key.
 * After a longer one, a retry rightly counts as a new request.
 */
async function longestSafePause(run: RouteRun, pauses: readonly number[]): Promise<number | undefined> {
  const { name, plays, facts } = run;
  if (facts.repeat?.effect === "runs-again") return pauses[0];
  for (const ms of new Set(pauses)) {
    const play = await plays.send(sequenceTrial("clean", [name, name]), async (one) => {
      await one.send([name], 0);
      await plays.lookBeforeJobs(one);
      await one.ageTo(ms, false);
      await one.send([name], 0);
    });
    await plays.lookBeforeJobs(play);
    // The repeat may have queued a job that does nothing, which shows only once it has run.
    if (facts.queues?.length) await plays.target.settle(plays.quietMs, POLL_MS_MAX).then(() => play.look());
    const twice = (await plays.of([name, name])).trial.end;
    const hasSameReading = play.end.responses[1]?.reading === twice.responses[1]?.reading;
    // Only extra writes show a second execution. Missing writes may come from a background job that has not finished.
    const [group, trial] = [run.record(), play.record()];
    const runsAgain = run.judge.runsAgain(group, trial) && run.judge.review(group, trial).hasSurplus;
    if (hasSameReading && !runsAgain) return ms;
  }
  return undefined;
}

function forgottenSoon(pauseMs: number): string {
  return `no lease expired while its owner was held, because even a finished request is no longer replayed after ${pauseMs / 1000} s`;
}
