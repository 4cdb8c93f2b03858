/** Kills the service before, between, and after the commits and calls of a request. */

import { baseNameOf } from "../../../../model/run/writes.ts";
import { toPlay } from "../../../plans/planned-trial.ts";
import { isInJob } from "../../../play/findings.ts";
import type { Extent, JourneyRoute } from "../../journey-route.ts";
import { hasUnseenWrites, isObserved, UNOBSERVED } from "../common-gaps.ts";
import { handlerOf, tryAll, withoutTriedJobs } from "../try-plans.ts";
import { killTrials } from "./candidates.ts";
import { trySecondTakeover } from "./second-takeover.ts";

export async function tryKills(route: JourneyRoute, extent: Extent): Promise<void> {
  const { run, requests, baselines } = route;
  const handler = await handlerOf(run, run.name);
  const isOnce = requests.named(run.name).onceBy !== undefined;
  const records = run.records.map(baseNameOf);
  const { changes } = (await baselines.of([run.name])).trial.end;
  const hasRows = changes.some(({ kind }) => kind !== "call");
  const facts = { isOnce, stops: run.findings.stops, records, hasRows };
  const own = { ...handler, points: handler.points.filter(({ at }) => extent.triesJob || !at.isLate) };
  const plans = killTrials(own, extent.isQuick, facts);
  // An error trial can replace the kill at the same step, but only if that error trial has passed.
  const stops = new Set([...facts.stops].filter((one) => !run.findings.wrongStops.has(one)));
  const needed = toPlay(killTrials(own, extent.isQuick, { ...facts, stops }));
  for (const plan of plans.filter((one) => one.settledBy && needed.some(({ words }) => words === one.words)))
    run.candidates.leaveOpen(
      run.candidateOf(plan),
      "--quick skips the crash at a step that already fails after an error. Run without it",
    );
  // A write that bypasses the proxies may precede the only commit, so a kill there may leave partial work.
  if (!isObserved(handler) || (toPlay(plans).length === 0 && hasUnseenWrites(handler, changes, run.records)))
    run.candidates.leaveOpen({ situation: "crash", id: "a kill at a commit" }, UNOBSERVED);
  const ofTriedJob = extent.triesJob ? [] : killTrials(handler, extent.isQuick, facts).filter(isInJob);
  // A cell passes only if a trial ran, so keep one. Otherwise the cell would depend on which routes share a worker or a
  // shard.
  const kept = toPlay(plans).length > 0 ? [] : toPlay(ofTriedJob).slice(0, 1);
  const spared = ofTriedJob.filter((one) => !kept.includes(one));
  await tryAll(run, [...plans, ...kept, ...withoutTriedJobs(spared, extent)]);
  await trySecondTakeover(route);
}
