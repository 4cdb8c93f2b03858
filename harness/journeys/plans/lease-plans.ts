/**
 * Plans trials that pause the holder of a lease or lock until it expires.
 * A duplicate or another worker takes over, and then the holder resumes.
 */
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../plan/trials/trial-steps.ts";
import type { Handler, ObservedStep } from "./route-plans.ts";

/** A margin past the end of a lease. It is one second, because stored timestamps are moved back in whole seconds. */
export const AFTER_LEASE_MS = 1_000;
const POINTS_MAX = { quick: 3, whole: 12 };

/**
 * Lists the breakpoints at which a lease can expire: in the background job if `isLate` is set,
 * and otherwise in the request.
 */
export function leasePoints({ points: all }: Handler, isLate: boolean, isQuick: boolean): readonly ObservedStep[] {
  const points = all.filter(({ at }) => Boolean(at.isLate) === isLate);
  const held = points.filter(
    ({ at }, index) => at.statement && !at.isImplicit && canExpire(points.slice(0, index), points[0]?.claimed),
  );
  // Pause at the first step, where the holder has read nothing yet, and before each write or call,
  // where it has passed its checks.
  const chosen = held.filter(({ at }, index) => index === 0 || at.kind === "write" || at.kind === "call");
  return chosen.slice(0, POINTS_MAX[isQuick ? "quick" : "whole"]);
}

/** Finds the writes with which a retry takes over an idempotency key: those that a first request does not make. */
export function takeoverWrites(observed: readonly ObservedStep[], baseline: Handler): readonly ObservedStep[] {
  const usual = baseline.points.map(({ at }) => at.statement?.name);
  return observed.filter(({ at }) => at.kind === "write" && !at.isLate && !usual.includes(at.statement?.name));
}

export function leaseTrial(member: string, { at }: ObservedStep, pauseMs: number): TrialPlan {
  return trialOf("interleaving", [{ do: "overtake", members: at.isLate ? [member] : [member, member], at, pauseMs }]);
}

/**
 * Plans a trial in which the old lease holder fails after its successor has finished.
 * It must not release the key or undo that work.
 */
export function lateFailureTrial(member: string, { at }: ObservedStep, pauseMs: number): TrialPlan {
  return trialOf("interleaving", [{ do: "overtake", members: [member, member], at, pauseMs, thenFails: true }]);
}

/**
 * Plans a trial in which a duplicate sees an expired lease, and pauses before it takes over.
 * The old holder finishes meanwhile.
 */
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

/**
 * Whether the steps so far have committed a row that may be a lease.
 * Its table must be unlocked, or its timestamps cannot be moved back.
 */
function canExpire(before: readonly ObservedStep[], claimed: readonly string[] = []): boolean {
  const committed = [...claimed, ...before.flatMap(({ commits = [] }) => commits)];
  const open = before.slice(before.findLastIndex(({ at }) => at.kind === "commit") + 1);
  const locked = open.flatMap(({ isLocking, tables }) => (isLocking ? tables : []));
  return committed.length > 0 && !locked.some((table) => committed.includes(table));
}
