/**
 * Plans trials that pause the holder of a lease or lock until it expires.
 * A duplicate or another worker takes over, and then the holder resumes.
 */
import { implied } from "../../model/run/candidates.ts";
import { pointInWords } from "../../model/run/handler-words.ts";
import type { HandlerPoint, TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../model/run/trial-steps.ts";
import { type PlannedTrial, settled } from "./planned-trial.ts";
import type { Handler, ObservedStep } from "./route-plans.ts";

/** A margin past the end of a lease. It is one second, because stored timestamps are moved back in whole seconds. */
export const AFTER_LEASE_MS = 1_000;

const UNAFFECTED_READ = implied(
  "unaffected-read",
  "a takeover changes nothing that this statement reads, so the pause at the next step gives the same result",
);

export interface LeaseFacts {
  /** If true, the trial pauses the request's background job. If false, it pauses the request itself. */
  readonly isLate: boolean;
  readonly pauseMs: number;
  readonly isOnce: boolean;
  /** The tables that the request and its job leave unchanged, excluding views. */
  readonly unchanged: readonly string[];
}

/** Plans a trial for each step at which a lease can expire, so that another process takes over the work. */
export function leaseTrials(handler: Handler, facts: LeaseFacts): readonly PlannedTrial[] {
  const [{ member, points }, { isLate, pauseMs, isOnce, unchanged }] = [handler, facts];
  const [held, likely] = [heldPoints(handler, isLate), leasePoints(handler, isLate)];
  const written = points.flatMap(({ at, tables, claimed = [] }) => [
    ...claimed,
    ...(at.kind === "write" ? tables : []),
  ]);
  const isUnaffected = (point: ObservedStep): boolean =>
    point.at.kind === "read" &&
    !point.isLocking &&
    point.tables.every((table) => unchanged.includes(table) && !written.includes(table)) &&
    held.some((next) => next === points[points.indexOf(point) + 1]);
  // Try the `likely` pause points first, and the others last. This order also keeps the names of defects stable: a
  // defect is named after the first trial that finds it, and users list these names as known failures.
  const others = held.filter((point) => !likely.includes(point));
  return [
    ...likely.map((point) => leaseTrial(member, point, pauseMs)),
    ...(isOnce && !isLate ? likely.map((point) => lateFailureTrial(member, point, pauseMs)) : []),
    ...others.map((point) => settled(leaseTrial(member, point, pauseMs), isUnaffected(point) && UNAFFECTED_READ)),
  ];
}

/**
 * Lists the steps at which an expired lease does most harm: the first step, before the lease holder has read anything,
 * and each write or call, after it has passed its checks.
 */
export function leasePoints(handler: Handler, isLate: boolean): readonly ObservedStep[] {
  return heldPoints(handler, isLate).filter(
    ({ at }, index) => index === 0 || at.kind === "write" || at.kind === "call",
  );
}

function heldPoints({ points: all }: Handler, isLate: boolean): readonly ObservedStep[] {
  const points = all.filter(({ at }) => Boolean(at.isLate) === isLate);
  return points.filter(
    ({ at }, index) => at.statement && !at.isImplicit && canExpire(points.slice(0, index), points[0]?.claimed),
  );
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
function lateFailureTrial(member: string, { at }: ObservedStep, pauseMs: number): TrialPlan {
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
 * Plans a trial in which the duplicate that takes over fails, and a third request does the work. The failure may have
 * deleted the key's record, and with it the token that would stop the old holder.
 */
export function failedTakeoverTrial(member: string, at: HandlerPoint, pauseMs: number): TrialPlan {
  const members = [member, member, member];
  // All three requests may be refused. As after any fault, their client must then retry until the lease has ended.
  return trialOf("fault", [{ do: "overtake", members, at, pauseMs, otherFails: true }]);
}

/**
 * Plans a trial in which a request fails at `failsFirstAt`, and a background job takes over its key. That job pauses
 * before `at` until its own lease has expired, and the client retries meanwhile.
 */
export function stalledRecoveryTrial(
  member: string,
  failsFirstAt: HandlerPoint,
  at: HandlerPoint,
  pauseMs: number,
): TrialPlan {
  const phrases = [
    `${member} with an error at the ${pointInWords(failsFirstAt)}`,
    `a retry while its recovery pauses beyond its lease before the ${pointInWords(at)}`,
  ];
  return trialOf("fault", [{ do: "overtake", members: [member, member], at, pauseMs, failsFirstAt }], { phrases });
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
