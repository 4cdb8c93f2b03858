/** Compares one trial with each clean sequence that may explain it, and keeps the mildest result. */

import { byRanks } from "../../core/by-ranks.ts";
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { afterFinalFailure } from "./final-failures.ts";
import { type Level, type Weight, weightOf } from "./policy.ts";
import { type Comparison, candidatesFor } from "./violation.ts";
import { type WrongResponse, wrongResponseIn } from "./wrong-responses.ts";

export interface WeighedDifference extends Weight {
  readonly difference: StateDifference;
}

export interface Assessment {
  /** The nearest clean trial. */
  readonly clean: RouteTrial;
  /** The state that has these differences. It is the last one, unless the final repeat has repaired something. */
  readonly changes: RouteTrial["end"]["changes"];
  readonly differences: readonly WeighedDifference[];
  readonly response: WrongResponse | null;
}

const LEVELS = ["failure", "question", "note"] as const;

/** Undefined: none of its clean sequences was played. */
export function assess(group: RouteGroup, trial: RouteTrial): Assessment | undefined {
  const failed = trial.end.unknownCall ? undefined : afterFinalFailure(group, trial);
  if (failed !== undefined) return { ...weighed(failed), response: null };
  const { beforeRepeat } = trial.end;
  const [last] = candidatesFor(group, trial).map(weighed).sort(byDistance);
  // The mock may have caused whatever is wrong. Its cell asks for the response.
  if (last !== undefined && trial.end.unknownCall) return { ...last, differences: [], response: null };
  if (last === undefined || beforeRepeat === undefined) return last;
  // A client that has its success sends no repeat, so ours must not hide what it repairs.
  const earlier = { ...trial, end: { ...trial.end, changes: beforeRepeat } };
  const [first = last] = candidatesFor(group, earlier).map(weighed).sort(byDistance);
  return byDistance(first, last) > 0 ? first : last;
}

export function weighed(comparison: Comparison): Assessment {
  const { clean, trial } = comparison;
  const differences = comparison.differences.map((difference) => ({ difference, ...weightOf(difference, comparison) }));
  const isRight = differences.every(({ level }) => level !== "failure");
  return { clean, changes: trial.end.changes, differences, response: wrongResponseIn(comparison, isRight) };
}

export function levelOf({ differences, response }: Assessment): TrialReview["level"] {
  return LEVELS.find((level) => [...differences, response].some((one) => one?.level === level)) ?? "right";
}

export function isWrong(assessment: Assessment): boolean {
  return ["question", "failure"].includes(levelOf(assessment));
}

/** The worst level decides first. Among equals, the shorter sequence explains better. */
function byDistance(one: Assessment, other: Assessment): number {
  const ranksOf = (assessment: Assessment) => [
    ...LEVELS.map((level) => countAt(assessment, level)),
    assessment.clean.sent.length,
  ];
  return byRanks(ranksOf(one), ranksOf(other));
}

/** A row counts once, however many of its cells differ. */
function countAt({ differences, response }: Assessment, level: Level): number {
  const rows = new Set(differences.flatMap((one) => (one.level === level ? one.difference.change : [])));
  return rows.size + Number(response?.level === level);
}
