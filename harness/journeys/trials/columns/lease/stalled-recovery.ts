/**
 * A background job may finish a request that has failed halfway. That job holds the key under a lease of its own, so it
 * must not commit after a client's retry has taken over.
 */

import { baseNameOf } from "../../../../model/run/writes.ts";
import { leasePoints, stalledRecoveryTrial } from "../../../plans/lease-plans.ts";
import { type Handler, type ObservedStep, sequenceTrial } from "../../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../../play/background/polls.ts";
import { abandonAt } from "../../../play/steps/abandoned-key.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { tryAll } from "../try-plans.ts";

/** The service must still remember the key after `pauseMs`. */
export async function tryStalledRecovery(route: JourneyRoute, handler: Handler, pauseMs: number): Promise<void> {
  const { run, name, request, plays, target, learnt } = route;
  const records = run.records.map(baseNameOf);
  const isEffect = ({ at, tables }: ObservedStep): boolean =>
    at.kind === "write" && tables.some((table) => !records.includes(table));
  const effect = leasePoints(handler, false).find(isEffect);
  if (request.job || effect === undefined || !isPolledBefore(route, effect, handler)) return;
  let recovery: readonly ObservedStep[] = [];
  await plays.send(sequenceTrial("clean", [name]), async (play) => {
    if (!(await abandonAt(play, name, effect.at, pauseMs / 2))) return;
    // Number the steps of the job from one, as its breakpoint will.
    target.gate.reset();
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    recovery = [...target.gate.observed];
  });
  const held = leasePoints({ member: name, points: recovery }, true).find(isEffect);
  if (held) await tryAll(run, [stalledRecoveryTrial(name, effect.at, held.at, pauseMs)]);
}

/** Whether a poll reads what the request has committed before this step. A cleanup only deletes, and recovers nothing. */
function isPolledBefore({ target: { polls } }: JourneyRoute, step: ObservedStep, { points }: Handler): boolean {
  const committed = points.slice(0, points.indexOf(step)).flatMap(({ commits = [] }) => commits);
  const statements = polls.size > 0 ? committed.flatMap((table) => polls.statementsOn(table)) : [];
  return statements.some((statement) => !statement.startsWith("delete"));
}
