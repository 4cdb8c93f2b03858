/** Kills the service between the effects of a request. */

import { isDeepStrictEqual } from "node:util";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { killTrials } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { Extent } from "../../journey-route.ts";
import { isObserved, LEFT_BY_QUICK, UNOBSERVED } from "../common-gaps.ts";
import { handlerOf, tryAll } from "../try-plans.ts";

export async function tryKills(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  const isOnce = run.plays.requestOf(run.name).onceBy !== undefined;
  const records = run.records.map(baseNameOf);
  const hasRows = (await run.plays.of([run.name])).trial.end.changes.some(({ kind }) => kind !== "call");
  const facts = { isOnce, stops: run.findings.stops, records, hasRows };
  const own = { ...handler, points: handler.points.filter(({ at }) => extent.triesJob || !at.isLate) };
  const plans = killTrials(own, extent.isQuick, facts);
  // An error trial stands for the kill at the same step, but it earns no tick for that kill if it went wrong.
  const stops = new Set([...facts.stops].filter((one) => !run.findings.wrongStops.has(one)));
  if (plans.length > 0 && !isDeepStrictEqual(plans, killTrials(own, extent.isQuick, { ...facts, stops })))
    run.noteGap("crash", "limit", "--quick leaves out the crash at a step where an error went wrong. Run without it");
  if (plans.length === 0) run.noteGap("crash", "limit", isObserved(handler) ? LEFT_BY_QUICK : UNOBSERVED);
  await tryAll(run, plans);
}
