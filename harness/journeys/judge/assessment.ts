/** Compares a trial with each fault-free baseline that could explain it, and keeps the least severe result. */

import { byRanks } from "../../core/by-ranks.ts";
import { DAMAGES } from "../../model/run/damage.ts";
import { crossedIn } from "../../model/run/key-use.ts";
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { breachIn } from "./bounds.ts";
import { brokenRulesIn } from "./broken-rules.ts";
import { misledClientIn } from "./client/views.ts";
import { crossedComparisons } from "./crossed-requests.ts";
import { afterFinalFailure } from "./final-failures.ts";
import { answeredOnce, areCallsOfRepeats, SECOND_CALL } from "./open-answer.ts";
import { openTransactionIn } from "./open-transaction.ts";
import { type Level, type Weight, weightOf } from "./policy.ts";
import { byHarm, damageOf } from "./roles/rank.ts";
import { type Comparison, candidatesFor } from "./violation.ts";
import { rated, type WrongResponse, wrongResponseIn } from "./wrong-responses.ts";

export interface WeighedDifference extends Weight {
  readonly difference: StateDifference;
}

export interface Assessment {
  /** The fault-free baseline that is closest to the trial. */
  readonly clean: RouteTrial;
  /**
   * The state changes that were judged: the final ones,
   * or those before the trial's last retry if that retry repaired something.
   */
  readonly changes: RouteTrial["end"]["changes"];
  readonly differences: readonly WeighedDifference[];
  readonly response: WrongResponse | null;
  /**
   * Set if the trial fails under each open answer, and is described under `once`. This milder reading still decides
   * for how long a play waits, and names the failure in a file of known failures.
   */
  readonly ifAllowed?: Assessment;
}

const LEVELS = ["failure", "question", "note"] as const;

/** Judges a trial against its closest baseline and the `rules`. Returns undefined if no suitable baseline was run. */
export function assess(group: RouteGroup, trial: RouteTrial): Assessment | undefined {
  const closest = underEachAnswer(group, trial);
  if (closest === undefined) return undefined;
  const open = openTransactionIn(trial);
  if (open && (trial.end.openTransaction?.hasEndedTrial || levelOf(closest) !== "failure"))
    return { clean: closest.clean, changes: closest.changes, differences: [], response: open };
  const broken = brokenRulesIn(trial);
  if (trial.end.isOfRules) return { ...closest, differences: [], response: broken ?? null };
  // A trial that fails anyway keeps its repair and its entry in a file of known failures. A bound may be only a question.
  const failsAnyway = levelOf(closest) === "failure" && !trial.end.bound;
  return broken && !failsAnyway ? { ...closest, response: broken } : closest;
}

/** Fails only what is wrong under each open answer. */
function underEachAnswer(group: RouteGroup, trial: RouteTrial): Assessment | undefined {
  const ifAllowed = againstBaselines(group, trial);
  if (ifAllowed === undefined || levelOf(ifAllowed) !== "failure") return ifAllowed;
  const answered = answeredOnce(group, trial);
  const ifOnce = answered && againstBaselines(answered, trial);
  if (ifOnce === undefined) return ifAllowed;
  if (levelOf(ifOnce) !== "failure") return ifOnce;
  const wrong = failingIn(ifOnce);
  if (ifOnce.response?.level !== "failure" && ifOnce.clean.sent.length > 0 && areCallsOfRepeats(group, trial, wrong)) {
    const differences = ifOnce.differences.map((one) => (one.level === "failure" ? { ...one, ...SECOND_CALL } : one));
    return { ...ifOnce, differences };
  }
  // A client that got one success has asked once. A second payment then matters more than what its failed try has left.
  const successes = trial.end.responses.filter(({ reading }) => reading === "success");
  const isRetry = trial.fault !== undefined && successes.length === 1 && ifAllowed.clean.sent.length > 1;
  // Choose how to describe the failure. `ifAllowed` assumes that a repeat may take effect again, and `ifOnce` that it
  // may not. A client that only retried expects one effect. So prefer `ifOnce` if it shows more harm, or if the worst
  // finding of `ifAllowed` is a missing write, which would mislead.
  const [worst] = byHarm(group, failingIn(ifAllowed));
  const isClearer = worst?.side === "missing" || damageRankOf(group, ifOnce) < damageRankOf(group, ifAllowed);
  return isRetry && isClearer ? { ...ifOnce, ifAllowed } : ifAllowed;
}

export function failingIn({ differences }: Assessment): readonly StateDifference[] {
  return differences.flatMap(({ level, difference }) => (level === "failure" ? difference : []));
}

/** The rank of the worst failing difference. Zero is the most harmful. */
function damageRankOf(group: RouteGroup, assessment: Assessment): number {
  return Math.min(...failingIn(assessment).map((difference) => DAMAGES.indexOf(damageOf(group, difference))));
}

function againstBaselines(group: RouteGroup, trial: RouteTrial): Assessment | undefined {
  const failed = trial.end.unknownCall ? undefined : afterFinalFailure(group, trial);
  if (failed !== undefined) {
    const misled =
      failed.differences.length === 0 && trial.fault?.form !== "outage" ? misledClientIn(failed, true) : null;
    return { ...weighed(failed), response: rated(misled, failed, true) };
  }
  const { beforeRepeat } = trial.end;
  const last = decisive(group, trial);
  // A mock had to guess a response, which may have caused the differences.
  // Ignore them: the scorecard asks the user for the real response.
  if (last !== undefined && trial.end.unknownCall) return { ...last, differences: [], response: null };
  if (last === undefined || beforeRepeat === undefined) return last;
  // Also judge the state before our final retry.
  // A real client stops after a success, so a repair by that retry must not count.
  const earlier = { ...trial, end: { ...trial.end, changes: beforeRepeat } };
  const first = decisive(group, earlier) ?? last;
  return byDistance(first, last) > 0 ? first : last;
}

/** A trial must match one of its baselines. If two requests share its key, it must match that of each success. */
function decisive(group: RouteGroup, trial: RouteTrial): Assessment | undefined {
  return crossedIn(trial.kind, trial.end)
    ? crossedComparisons(group, trial).map(weighed).sort(byDistance).at(-1)
    : candidatesFor(group, trial).map(weighed).sort(byDistance).at(0);
}

export function weighed(comparison: Comparison): Assessment {
  const { clean, trial } = comparison;
  if (trial.end.bound) {
    const response = rated(breachIn(trial), { ...comparison, differences: [] }, false);
    return { clean, changes: trial.end.changes, differences: [], response };
  }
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

/**
 * Orders assessments by their number of failures, then questions, then notes.
 * On a tie, the baseline with fewer requests wins.
 */
function byDistance(one: Assessment, other: Assessment): number {
  const ranksOf = (assessment: Assessment) => [
    ...LEVELS.map((level) => countAt(assessment, level)),
    assessment.clean.sent.length,
  ];
  return byRanks(ranksOf(one), ranksOf(other));
}

/** Counts the findings of one severity. A row counts once, however many of its columns differ. */
function countAt({ differences, response }: Assessment, level: Level): number {
  const rows = new Set(differences.flatMap((one) => (one.level === level ? one.difference.change : [])));
  return rows.size + Number(response?.level === level);
}
