/** Lets the lease or the lock of a request, and then that of its job, expire while its owner is held. */
import { leasePoints, leaseTrial } from "../../../plan/trials/lease-trials.ts";
import { sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { handlerOf } from "../checkpoints/own-trials.ts";
import { AGES_MS } from "../checkpoints/play-end.ts";
import type { RestoredRun } from "../checkpoints/restored-run.ts";
import type { Phase } from "./journey-route.ts";

export const tryExpiredLeases: Phase = async ({ run }, { isQuick, triesJob }) => {
  const { name, plays, facts } = run;
  const { pauseMs = AGES_MS.claim } = plays.tools.stage.target.file.journeys?.[facts.journey] ?? {};
  if (pauseMs === 0) return void run.omitted.add("no lease expired while its owner was held, because pauseMs is 0");
  const handler = await handlerOf(run, name);
  const ofRequest = leasePoints(handler, false, isQuick);
  // The leases of a job queue are the queue's own.
  const ofJob = triesJob && !plays.target.gate.hasQueue ? leasePoints(handler, true, isQuick) : [];
  const safeMs = ofRequest.length > 0 ? await longestSafePause(run, pauseMs) : undefined;
  const plans = [
    ...(safeMs === undefined ? [] : ofRequest.map((point) => leaseTrial(name, point, safeMs))),
    ...ofJob.map((point) => leaseTrial(name, point, pauseMs)),
  ];
  // A request that loses the race without a pause would lose it with one too.
  for (const plan of plans) if (!run.hasFailed("interleaving")) await run.try(plan);
};

/** A service may keep its keys only for minutes. A repeat after that is a new request, and no duplicate. */
async function longestSafePause(run: RestoredRun, mostMs: number): Promise<number | undefined> {
  const { name, plays, facts } = run;
  if (facts.repeat?.effect === "runs-again") return mostMs;
  for (const ms of new Set([mostMs, Math.min(AGES_MS.lease, mostMs)])) {
    const play = await plays.send(sequenceTrial("clean", [name, name]), async (one) => {
      await one.send([name], 0);
      await one.ageTo(ms, false);
      await one.send([name], 0);
    });
    await plays.lookBeforeJobs(play);
    const twice = (await plays.of([name, name])).trial.end;
    const hasSameReading = play.end.responses[1]?.reading === twice.responses[1]?.reading;
    if (hasSameReading && !run.judge.runsAgain(run.record(), play.record())) return ms;
  }
  return undefined;
}
