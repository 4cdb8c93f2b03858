/** Derives the races of a job with its next run, and the likeliest pause. plans/ has the pauses and bursts that `races` uses too. */

import { implied } from "../../../../model/run/candidates.ts";
import { type PlannedTrial, settled, toPlay } from "../../../plans/planned-trial.ts";
import {
  afterFirstEffect,
  conflicts,
  type Handler,
  holdTrial,
  loopRuleOf,
  type ObservedStep,
} from "../../../plans/route-plans.ts";

const SAME_CLAIM = implied("job-keeps-its-claim", "the job has committed nothing since an earlier pause");

/**
 * Finds the pause between a request's checks and its action: the last one after a read of what it writes, before it
 * writes, locks, or calls. `records` are logs, caches, and keys. Without such a read, it is the first pause.
 */
export function likeliestHold(plans: readonly PlannedTrial[], handler: Handler, records: readonly string[]) {
  const { points } = handler;
  const acts = ({ at, isLocking }: ObservedStep): boolean => at.kind === "write" || at.kind === "call" || !!isLocking;
  const isCheck = (one: ObservedStep): boolean =>
    one.at.kind === "read" &&
    !acts(one) &&
    conflicts(one, handler) &&
    one.tables.some((table) => table !== "*" && !records.includes(table));
  const first = points.findIndex(isCheck);
  const action = first < 0 ? 0 : points.findIndex((one, index) => index > first && acts(one));
  const pauses = points.slice(0, action).flatMap((one, index) => (isCheck(one) ? points[index + 1]?.at : []));
  const holds = toPlay(plans);
  return (
    holds.findLast(({ steps: [step] }) => step?.do === "overtake" && !step.isAfter && pauses.includes(step.at)) ??
    holds[0]
  );
}

/** Plans trials that pause a request or its background job while a worker, possibly in another process, polls for work. */
export function jobRaces({ member, points }: Handler, isQuick: boolean): readonly PlannedTrial[] {
  const late = points.filter(({ at }) => at.isLate && !at.isImplicit);
  // A worker may pick up a committed row that the request is about to send itself.
  const calls = afterFirstEffect(points).filter(({ at }) => at.kind === "call");
  const isNew = (one: ObservedStep): boolean =>
    one === late[0] || calls.includes(one) || points[points.indexOf(one) - 1]?.at.kind === "commit";
  return [...new Set([...late.slice(0, 1), ...calls, ...late])].map((one) =>
    settled(holdTrial([member], one), isQuick && !isNew(one) ? SAME_CLAIM : loopRuleOf(one, points)),
  );
}
