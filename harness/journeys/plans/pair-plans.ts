/** Chooses where a request, or its job, is paused while a different operation runs. */
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../plan/trials/trial-steps.ts";
import { conflicts, type Handler, heldTrials, type ObservedStep, sampled } from "./route-plans.ts";

interface Tables {
  /** Both requests change one row of these. */
  readonly contested: readonly string[];
  /** Logs, caches, and keys. */
  readonly records: readonly string[];
}

/** With more breakpoints than this, `--quick` keeps only those around the deciding reads and between commits. */
const HOLDS_MAX = 8;

export function pairTrials(held: Handler, other: Handler, { contested, records }: Tables, isQuick: boolean) {
  const ofEffects = other.points.filter(({ tables }) => tables.some((table) => !records.includes(table)));
  const usual = heldTrials(held, { ...other, points: ofEffects }, isQuick);
  const points = held.points.filter(({ at }) => at.statement && !at.isImplicit);
  const deciding = contested.flatMap((table) => aroundCheck(points, table));
  const isLong = isQuick && usual.length > HOLDS_MAX && deciding.length > 0;
  // A check in any other table is unguarded until the request takes its first lock, or that of the contested row.
  const firstLock = points.find(({ at, isLocking }, index) => index > 0 && (at.kind === "write" || isLocking));
  const locks = contested.map((table) => points.find(({ tables, isLocking }) => isLocking && tables.includes(table)));
  if (isLong) deciding.push(...[firstLock, ...locks].filter((one) => one !== undefined));
  const isUsual = ({ at }: ObservedStep): boolean =>
    usual.some(({ steps: [step] }) => step?.do === "overtake" && step.at === at && !step.isAfter);
  const afterCommits = sampled(
    points.filter((_, index) => points[index - 1]?.isDurable),
    isQuick,
  );
  const chosen = points.filter(
    (one) => deciding.includes(one) || afterCommits.includes(one) || (!isLong && isUsual(one)),
  );
  return [
    ...holdsAt(chosen, held, other),
    ...usual.filter(({ steps: [step] }) => step?.do === "overtake" && step.isAfter),
  ];
}

/** Pauses a job after the poll that found it, after each read of what `other` writes, and between its commits. */
export function jobInputTrials(held: Handler, other: Handler, isQuick: boolean): readonly TrialPlan[] {
  const job = held.points.filter(({ at }) => at.isLate && at.statement && !at.isImplicit);
  const chosen = job.filter((_, index) => {
    const before = job[index - 1];
    return before === undefined || (!before.tables.includes("*") && (before.isDurable || conflicts(before, other)));
  });
  return holdsAt(sampled(chosen, isQuick), held, other);
}

/**
 * Any read of the table before its first write may be the deciding one, and the next write may take a lock that keeps
 * the rival out. So this gives the step after the last read, and the write that follows the first.
 */
export function aroundCheck(points: readonly ObservedStep[], table: string): readonly ObservedStep[] {
  const write = points.findIndex(({ at, tables }) => at.kind === "write" && tables.includes(table));
  const reads = points.flatMap(({ at, tables }, index) =>
    index < write && at.kind === "read" && tables.includes(table) ? index : [],
  );
  const [first, last] = [reads[0], reads.at(-1)];
  if (first === undefined || last === undefined) return [];
  const lock = points.slice(first + 1).find(({ at, isLocking }) => at.kind === "write" || isLocking);
  return [lock, points[last + 1]].filter((one) => one !== undefined);
}

function holdsAt(points: readonly ObservedStep[], held: Handler, other: Handler): readonly TrialPlan[] {
  return points.map(({ at }) =>
    trialOf("interleaving", [{ do: "overtake", members: [held.member, other.member], at }]),
  );
}
