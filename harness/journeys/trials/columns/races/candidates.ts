/** Chooses where a request, or its job, is paused while a different operation runs. */

import { implied } from "../../../../model/run/candidates.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { type PlannedTrial, settled } from "../../../plans/planned-trial.ts";
import {
  afterFirstEffect,
  burstTrials,
  conflicts,
  type Handler,
  heldTrials,
  holdTrial,
  loopRuleOf,
  type ObservedStep,
  UNSEEN_STEP,
} from "../../../plans/route-plans.ts";
import type { Orders } from "./orders.ts";

const INDEPENDENT = implied(
  "same-in-both-orders",
  "each request does the same after the other as alone, on rows of its own",
);

interface PairFacts {
  /** The tables that hold logs, caches, and idempotency keys. */
  readonly records: readonly string[];
  readonly orders: Orders;
}

/**
 * Plans races that pause `held` at several points while `other` runs. If neither request affects the other's stored
 * data, `--quick` uses only the last point, which can still reveal a race for a variable in the service's memory.
 */
export function pairTrials(held: Handler, other: Handler, facts: PairFacts, isQuick: boolean): readonly PlannedTrial[] {
  const ofEffects = other.points.filter(
    ({ tables, unnamed }) => unnamed || tables.some((one) => !facts.records.includes(one)),
  );
  return heldTrials(withoutJob(held), { ...other, points: ofEffects }, isQuick, {
    trustsNames: facts.orders === "equal",
  }).map((plan, at, { length }) =>
    settled(plan, isQuick && facts.orders === "independent" && at < length - 1 && INDEPENDENT),
  );
}

/**
 * Plans races in which two requests are sent at once, without a pause.
 * One round is enough, unless the requests affect each other and no write can be paused.
 */
export function plainRaces(one: Handler, other: Handler, { orders }: PairFacts): readonly TrialPlan[] {
  const isHeld = one.points.some(({ at }) => at.statement && at.kind === "write");
  return burstTrials(one, other.member).filter((_, round) => round === 0 || !(isHeld || orders === "independent"));
}

/**
 * Plans to pause the request `held` between its commits, and to send `other` during the pause.
 * The service may accept `other` while `held` is half done, even if it refuses `other` before `held` has started.
 */
export function betweenCommitTrials(held: Handler, other: Handler, isQuick: boolean): readonly PlannedTrial[] {
  const ours = withoutJob(held);
  const gaps = afterFirstEffect(ours.points).map(({ at }) => at);
  return heldTrials(ours, other, isQuick).filter(
    ({ steps: [step] }) => step?.do === "overtake" && gaps.includes(step.at),
  );
}

/**
 * Plans where to pause the background job of `held` while the request `other` runs: after the poll that picks up the
 * job, after the job reads data that `other` writes, and between the job's commits.
 */
export function jobInputTrials(held: Handler, other: Handler): readonly PlannedTrial[] {
  const job = held.points.filter(({ at }) => at.isLate && at.statement);
  const isOfQueue = ({ tables, unnamed }: ObservedStep): boolean => tables.includes("*") && !unnamed;
  return job.flatMap((one, index) => {
    const before = job[index - 1];
    const isSeen = before === undefined || (!isOfQueue(before) && (before.isDurable || conflicts(before, other)));
    const plan = holdTrial([held.member, other.member], one);
    return one.at.isImplicit ? [] : settled(plan, isSeen ? loopRuleOf(one, job) : UNSEEN_STEP);
  });
}

export function readsBeforeWriting({ points }: Handler, table: string): boolean {
  const kinds = points.flatMap(({ at, tables }) => (tables.includes(table) ? at.kind : []));
  return kinds[0] === "read" && kinds.includes("write");
}

export function withoutJob({ member, points }: Handler): Handler {
  return { member, points: points.filter(({ at }) => !at.isLate) };
}
