/** Fails the statements and calls of a request, one in each trial. */

import { grouped } from "../../../../core/grouped.ts";
import { baseNameOf, isPattern } from "../../../../model/run/writes.ts";
import {
  earlySuccessTrials,
  errorTrials,
  type Handler,
  lostCommitTrials,
  lostResponseTrial,
} from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { Extent } from "../../journey-route.ts";
import { withoutTriedJobs } from "../../schedule/shared-jobs.ts";
import { handlerOf } from "../try-plans.ts";

export async function tryErrors(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  await tryUnobservedWrites(run, handler, extent);
  await noteUntriedWrites(run, handler);
  const mayBeEarly = run.facts.repeat?.effect !== "runs-again" && !run.facts.isScheduled;
  const plans = [
    ...errorTrials(handler, extent.isQuick),
    ...(mayBeEarly ? earlySuccessTrials(handler, extent.isQuick) : []),
    // Lost commit replies come last, so that a defect which a plain error also shows keeps its name in known-failures files.
    ...(extent.isQuick && run.plays.main.onceBy ? lostCommitTrials(handler) : []),
  ];
  await extent.share(
    withoutTriedJobs(plans, extent).map((plan) => ({
      id: JSON.stringify(plan),
      play: () => run.try(plan),
      help: (helper) => helper.run.tryUnlessWrong(plan),
    })),
  );
}

export async function tryLostResponse(run: RouteRun): Promise<void> {
  if (run.plays.tools.stage.running.clientLinks.length > 0) await run.try(lostResponseTrial(run.name));
  else run.noteGap("errors", "partial", "no response was lost on its way, because this run has no Toxiproxy");
}

/** Injects errors into SQLite writes. No proxy observes them, so each write is identified by its table and verb. */
async function tryUnobservedWrites(run: RouteRun, { member, points }: Handler, { isQuick }: Extent): Promise<void> {
  const { changes } = (await run.plays.of([member])).trial.end;
  const has = (place: string, kind: string): boolean => changes.some((one) => one.place === place && one.kind === kind);
  const writes = changes.flatMap(({ place, kind }) => {
    if (kind === "call" || isPattern(place)) return [];
    // In a table without a primary key, an update looks like a delete plus an insert.
    const verbs = kind === "delete" && has(place, "insert") ? ([kind, "update"] as const) : [kind];
    return verbs.map((verb) => ({ place, verb }));
  });
  if (writes.length === 0 || points.some(({ at }) => at.kind === "commit")) return;
  if (run.plays.tools.stage.running.controls.sqlite === undefined) {
    if (!points.some(({ at }) => at.kind === "write"))
      run.noteGap("errors", "limit", "no write was held or failed, because Idemproof cannot listen to the database");
    return;
  }
  const distinct = new Map(writes.map((one) => [`${one.verb} ${one.place}`, one]));
  const unobserved = [...distinct.values()].map(
    (one) => ({ at: { kind: "write", ...one }, tables: [], isDurable: false }) as const,
  );
  for (const [place, same] of grouped(unobserved, ({ at }) => at.place)) {
    const plans = errorTrials({ member, points: same }, isQuick);
    const isGuess = has(place, "delete") && has(place, "insert");
    const played = [];
    for (const plan of plans) played.push(await run.try(plan, { isGuess }));
    if (isGuess && plans[0] && !played.some(Boolean)) run.noteMissed(plans[0]);
  }
}

/** Reports the writes at which no error could be injected, such as those of triggers, background jobs, or files. */
async function noteUntriedWrites(run: RouteRun, { member, points }: Handler): Promise<void> {
  const { changes } = (await run.plays.of([member])).trial.end;
  const failed = run.trials.flatMap(({ fault }) => fault?.place ?? []);
  const named = [
    ...run.records,
    ...failed,
    ...points.flatMap(({ at, tables }) => (at.kind === "read" ? [] : [at.place, ...tables])),
  ];
  const isNamed = (place: string): boolean => [place, baseNameOf(place), ANY_TABLE].some((one) => named.includes(one));
  const untried = new Set(changes.flatMap(({ place }) => (isNamed(place) ? [] : place)));
  if (untried.size > 0)
    run.noteGap("errors", "partial", `no error could be injected at the write to ${[...untried].join(", ")}`);
}
