/** Derives the races of a job with its next run. plans/ has the pauses and bursts that `races` uses too. */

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
