/** The owner of a lease or a lock is held until it expires. A duplicate or the next poll takes over, and then both go on. */
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../plan/trials/trial-steps.ts";
import type { Handler, ObservedStep } from "./route-plans.ts";

const POINTS_MAX = { quick: 3, whole: 12 };

/** `isLate`: the lease is that of its job, and not that of the request. */
export function leasePoints({ points: all }: Handler, isLate: boolean, isQuick: boolean): readonly ObservedStep[] {
  const points = all.filter(({ at }) => Boolean(at.isLate) === isLate);
  const held = points.filter(
    ({ at }, index) => at.statement && !at.isImplicit && canExpire(points.slice(0, index), points[0]?.claimed),
  );
  // Before its first step, the owner has read nothing. Before an effect, it has passed all of its checks.
  const chosen = held.filter(({ at }, index) => index === 0 || at.kind === "write" || at.kind === "call");
  return chosen.slice(0, POINTS_MAX[isQuick ? "quick" : "whole"]);
}

export function leaseTrial(member: string, { at }: ObservedStep, pauseMs: number): TrialPlan {
  return trialOf("interleaving", [{ do: "overtake", members: at.isLate ? [member] : [member, member], at, pauseMs }]);
}

/** The former owner fails after its successor has finished. It must not release the key, or undo that work. */
export function lateFailureTrial(member: string, { at }: ObservedStep, pauseMs: number): TrialPlan {
  return trialOf("interleaving", [{ do: "overtake", members: [member, member], at, pauseMs, thenFails: true }]);
}

/** The duplicate has seen an expired lease, and waits before its takeover. The former owner finishes meanwhile. */
export function lateTakeoverTrial(
  member: string,
  { at }: ObservedStep,
  pauseMs: number,
  takeover: ObservedStep,
): TrialPlan {
  return trialOf("interleaving", [
    { do: "overtake", members: [member, member], at, pauseMs, otherWaitsAt: takeover.at },
  ]);
}

/** These steps have committed what may be a claim. It cannot be made older while their transaction locks its table. */
function canExpire(before: readonly ObservedStep[], claimed: readonly string[] = []): boolean {
  const committed = [...claimed, ...before.flatMap(({ commits = [] }) => commits)];
  const open = before.slice(before.findLastIndex(({ at }) => at.kind === "commit") + 1);
  const locked = open.flatMap(({ isLocking, tables }) => (isLocking ? tables : []));
  return committed.length > 0 && !locked.some((table) => committed.includes(table));
}
