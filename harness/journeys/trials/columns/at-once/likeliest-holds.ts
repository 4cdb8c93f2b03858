/** Picks the pauses at which a duplicate most likely does harm. All routes play these before any other pause. */

import { isNumeric, type StateChange } from "../../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { conflicts, type Handler, type ObservedStep } from "../../../plans/route-plans.ts";

/** What the baselines of a route have shown. */
export interface Evidence {
  readonly handler: Handler;
  /** The steps of the request and of its repeat, together. */
  readonly twice: readonly ObservedStep[];
  readonly changes: readonly StateChange[];
  /** The names of the logs, caches, and idempotency key tables that the request writes. */
  readonly records: readonly string[];
}

/** The reads of tables that the request also writes (`checks`), and the next write, lock, or call (`act`). */
interface CheckThenAct {
  readonly checks: readonly ObservedStep[];
  readonly act: ObservedStep;
}

/**
 * Picks up to three pauses, each between a check and the write that follows it. We call a write "contested" if a repeat
 * runs its check but skips the write. If there is no such write, the writes that change a number count as contested.
 *
 * The first pause is before the last contested write. An earlier write may already stop the duplicate, so two more
 * follow: one before the first contested write, and one after the request's first checks.
 */
export function likeliestHolds(holds: readonly TrialPlan[], evidence: Evidence): readonly TrialPlan[] {
  const { points } = evidence.handler;
  const all = checksThenActs(evidence);
  const guarded = all.filter(
    ({ checks, act }) => checks.some((one) => isRepeated(one, evidence)) && !isRepeated(act, evidence),
  );
  const contested = guarded.length > 0 ? guarded : all.filter(({ act }) => movesNumber(act, evidence));
  const holdAfter = ({ checks }: CheckThenAct) => {
    const pauses = checks.map((one) => points[points.indexOf(one) + 1]?.at);
    return holds.findLast(({ steps: [step] }) => step?.do === "overtake" && !step.isAfter && pauses.includes(step.at));
  };
  const [last, first, usual] = [contested.at(-1), contested[0], all[0]].map((one) => one && holdAfter(one));
  return [...new Set([last, first, usual ?? holds[0]].flatMap((one) => one ?? []))];
}

function checksThenActs({ handler, records }: Evidence): readonly CheckThenAct[] {
  const isCheck = (one: ObservedStep): boolean =>
    one.at.kind === "read" &&
    conflicts(one, handler) &&
    one.tables.some((table) => table !== "*" && !records.includes(table));
  const found: CheckThenAct[] = [];
  let checks: ObservedStep[] = [];
  for (const one of handler.points) {
    if (isAct(one) && checks.length > 0) found.push({ checks, act: one });
    if (isAct(one)) checks = [];
    else if (isCheck(one)) checks.push(one);
  }
  return found;
}

function isAct({ at, isLocking }: ObservedStep): boolean {
  return at.kind === "write" || at.kind === "call" || Boolean(isLocking);
}

/** Whether the repeat takes this step too. A write that changes no row does not count. */
function isRepeated(step: ObservedStep, { handler: { points }, twice }: Evidence): boolean {
  const isSame = ({ at, isEmpty }: ObservedStep): boolean =>
    at.place === step.at.place && at.statement?.name === step.at.statement?.name && !(isEmpty && at.kind === "write");
  const own = points.filter(isSame);
  return twice.filter(isSame).length - own.length > own.indexOf(step);
}

function movesNumber({ tables }: ObservedStep, { changes }: Evidence): boolean {
  return changes.some(
    ({ place, was = {} }) => tables.includes(baseNameOf(place)) && Object.values(was).some(isNumeric),
  );
}
