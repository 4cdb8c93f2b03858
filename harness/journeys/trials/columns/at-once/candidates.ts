/**
 * Plans races between a background job and its own next run. The other trials with pauses, and the bursts of concurrent
 * requests, are built in `plans/`.
 */

import { implied } from "../../../../model/run/candidates.ts";
import { type PlannedTrial, settled } from "../../../plans/planned-trial.ts";
import {
  afterFirstEffect,
  type Handler,
  holdTrial,
  loopRuleOf,
  type ObservedStep,
} from "../../../plans/route-plans.ts";

const SAME_CLAIM = implied("job-keeps-its-claim", "the job has committed nothing since an earlier pause");

/**
 * Plans trials that pause a request or its background job while a worker, possibly in another process, polls for work.
 */
export function jobRaces({ member, points }: Handler, isQuick: boolean): readonly PlannedTrial[] {
  const late = points.filter(({ at }) => at.isLate && !at.isImplicit);
  // Also pause before each call that follows a commit. A worker may see the committed row, and make the same call.
  const calls = afterFirstEffect(points).filter(({ at }) => at.kind === "call");
  const early = [...afterEarlyEnqueues(points), ...calls];
  const isNew = (one: ObservedStep): boolean =>
    one === late[0] || early.includes(one) || points[points.indexOf(one) - 1]?.at.kind === "commit";
  return [...new Set([...late.slice(0, 1), ...early, ...late])].map((one) =>
    settled(holdTrial([member], one), isQuick && !isNew(one) ? SAME_CLAIM : loopRuleOf(one, points)),
  );
}

/**
 * Lists the step after each commit that may enqueue the request's job, if the request commits more later. A worker that
 * takes the job there does not find the rest of the data.
 */
function afterEarlyEnqueues(points: readonly ObservedStep[]): readonly ObservedStep[] {
  const own = points.filter(({ at }) => !at.isLate);
  if (own.length === points.length) return [];
  const queues = points.flatMap(({ claimed = [] }) => claimed);
  const isQueue = (table: string): boolean => queues.length === 0 || queues.includes(table);
  const stored = own.filter(({ at, isDurable }) => isDurable && at.kind !== "call");
  return stored
    .slice(0, -1)
    .filter(({ commits = [] }) => commits.length === 0 || commits.some((table) => table === "*" || isQueue(table)))
    .flatMap((enqueue) => own.slice(own.indexOf(enqueue) + 1).find(({ at }) => !at.isImplicit) ?? []);
}
