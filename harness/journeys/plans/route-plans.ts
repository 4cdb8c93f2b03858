/** Plans the trials of one recorded request from the statements and calls observed in its baseline. Nothing here is random. */

import { type CandidateRule, implied } from "../../model/run/candidates.ts";
import type { HandlerFault, HandlerPoint, TrialPlan } from "../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../model/run/trial-steps.ts";
import { type PlannedTrial, settled } from "./planned-trial.ts";

/** If one request sends the same statement more often than this, the statement is treated as part of a loop. */
const LOOP_TURNS = 5;
/**
 * Trials skip the middle iterations of a loop. Where that is risky, this higher threshold replaces `LOOP_TURNS`. For
 * example, equal Redis commands often come from different lines of code, and not from a loop.
 */
export const LONG_LOOP_TURNS = 25;
/**
 * The rounds of concurrent duplicates.
 * More are needed if no statement can be paused, because then only chance finds a race.
 */
const BURSTS = { beside: 2, alone: 8 };

export const UNSEEN_STEP = implied(
  "rival-cannot-see-step",
  "the other request cannot tell this pause from the one before",
);
const APART_FROM_JOB = implied(
  "step-apart-from-job",
  "outside the queue, the step before neither reads a table that the other job writes, nor commits one that it uses",
);
const IN_LOOP = implied("middle-of-loop", "the first two turns of that loop and its last one run the same code");

export interface ObservedStep {
  readonly at: HandlerPoint;
  /** The tables that the step reads or writes. `*` stands for any table. */
  readonly tables: readonly string[];
  /** The tables that the statement may also use through a view, a trigger, a cascade, or a function. */
  readonly unnamed?: readonly string[];
  /** The Redis keys of a step that drops the oldest entries of a list. */
  readonly trims?: readonly string[];
  /** Whether the step commits, or has an effect at an external service. */
  readonly isDurable: boolean;
  /** Whether the statement has found or changed no row. */
  readonly isEmpty?: boolean;
  /** For a call: its path without ids. */
  readonly path?: string | undefined;
  /** The tables whose changes this step commits. */
  readonly commits?: readonly string[] | undefined;
  /** When the step ended, as a `Date.now()` value. */
  readonly atMs?: number;
  /** Whether the step locks rows in `tables`, and its transaction stays open. */
  readonly isLocking?: boolean;
  /** For a step of a background job: the tables that the worker wrote and committed when it claimed the job. */
  readonly claimed?: readonly string[];
  /** Whether the statement can wait for a lock, so that a real database could abort it with a deadlock. */
  readonly mayDeadlock?: boolean;
}

export interface Handler {
  readonly member: string;
  readonly points: readonly ObservedStep[];
}

/** Sends the request at once with the `others`, or else with its duplicate. */
export function burstTrials({ member, points }: Handler, ...others: readonly string[]): readonly TrialPlan[] {
  const members = [member, ...(others.length > 0 ? others : [member])];
  const isHeld = points.some(({ at }) => at.statement && at.kind === "write");
  return Array.from({ length: isHeld ? BURSTS.beside : BURSTS.alone }, (_, round) =>
    trialOf("at-once", [{ do: "deliver", members, isOneReplica: round % 2 === 0 }]),
  );
}

/**
 * Plans a pause of the request `held` before each of its steps, while `other` runs. `--quick` plays only the pauses
 * after a step that `other` can see. Without `trustsNames`, it also pauses before a transaction's first write and
 * before its commit.
 *
 * A pause right after a step finds state in the memory of one process. `--quick` plays only the last of these.
 */
export function heldTrials(
  held: Handler,
  other: Handler,
  isQuick: boolean,
  { trustsNames = false } = {},
): readonly PlannedTrial[] {
  const members = [held.member, other.member];
  const all = held.points.filter(({ at }) => at.statement);
  const sent = all.filter(({ at }) => !at.isImplicit);
  const isVisible = (one: ObservedStep): boolean => !isQuick || one.isDurable || conflicts(one, other);
  const seen = sent.filter((one) => {
    const before = all[all.indexOf(one) - 1];
    return before ? isVisible(before) : held.member === other.member;
  });
  const isBorder = (one: ObservedStep): boolean =>
    !trustsNames &&
    !one.at.isLate &&
    (one.at.kind === "commit" || (one.at.kind === "write" && !followsOpenWrite(one, all)));
  // A write outside a transaction commits implicitly. Also pause between such a write and its commit. The other request
  // cannot see the write yet, so it may break a condition that the write checked, such as `where not exists (…)`.
  const endsSeenWrite = (one: ObservedStep, write = all[all.indexOf(one) - 1]): boolean =>
    one.at.isImplicit === true &&
    write !== undefined &&
    (hasQuery(write) || (!one.at.isLate && conflicts(write, other)));
  const replies = isQuick ? sent.filter(({ at }) => !at.isLate).slice(-1) : sent;
  const holdAt = (one: ObservedStep) => settled(holdTrial(members, one), loopRuleOf(one, all));
  // Start with the trials that pause right after a statement that the other request can affect or see. If such a trial
  // fails, it points to the check in the code that is not safe against the race.
  return [
    ...seen.map(holdAt),
    ...all
      .filter((one) => !seen.includes(one))
      .map((one) => settled(holdAt(one), !isBorder(one) && !endsSeenWrite(one) && UNSEEN_STEP)),
    ...replies.map((one) =>
      settled(holdTrial(members, one, { isAfter: true }), isQuick ? false : loopRuleOf(one, all)),
    ),
  ];
}

/**
 * Plans races between the background jobs of two requests. One job pauses after each step that conflicts with the
 * other.
 */
export function twoJobTrials(held: Handler, other: Handler): readonly PlannedTrial[] {
  const jobOf = ({ points }: Handler) => points.filter(({ at }) => at.isLate && at.statement);
  const [ours, theirs] = [jobOf(held), { ...other, points: jobOf(other) }];
  // Whether a step of the paused job reads data that the other job writes or locks. The commands of a Redis job queue
  // do not count.
  const isCheck = (one: ObservedStep): boolean =>
    (one.at.kind === "read" || hasQuery(one)) &&
    (one.unnamed !== undefined || !one.tables.includes("*")) &&
    conflicts(one, theirs);
  const queues = ["*", ...ours.flatMap(({ claimed = [] }) => claimed)];
  const isShared = (table: string): boolean =>
    !queues.includes(table) && theirs.points.some((one) => one.tables.includes(table) || hidesReads(one));
  if (theirs.points.length === 0) return [];
  return ours.map((one, index) => {
    const before = ours[index - 1];
    const isSeen = before && (isCheck(before) || before.commits?.some(isShared));
    return settled(holdTrial([held.member, other.member], one), isSeen ? loopRuleOf(one, ours) : APART_FROM_JOB);
  });
}

export function holdTrial(members: readonly string[], { at }: ObservedStep, more: { isAfter?: true } = {}): TrialPlan {
  return trialOf("interleaving", [{ do: "overtake", members, at, ...more }]);
}

export function sequenceTrial(
  kind: TrialPlan["kind"],
  members: readonly string[],
  more: Partial<TrialPlan> = {},
): TrialPlan {
  return trialOf(kind, inTurn(members), { ...(members.length === 0 && { phrases: ["no request"] }), ...more });
}

export function afterFirstEffect(points: readonly ObservedStep[]): readonly ObservedStep[] {
  return points.filter((_, index) => points.slice(0, index).some(({ isDurable }) => isDurable));
}

/** Whether a write before this step is still waiting for its commit. */
export function followsOpenWrite(step: ObservedStep, all: readonly ObservedStep[]): boolean {
  const last = all
    .slice(0, all.indexOf(step))
    .findLast(({ at, isDurable }) => at.kind === "commit" || (at.kind === "write" && !isDurable));
  return last?.at.kind === "write";
}

/** Whether `other` writes a table that this step uses, or both take locks in the same table. */
export function conflicts(step: ObservedStep, other: Handler): boolean {
  return other.points.some((one) => (one.at.kind === "write" || (step.isLocking && one.isLocking)) && meet(step, one));
}

export function mayUse({ tables, unnamed = [] }: ObservedStep, table: string): boolean {
  return [...tables, ...unnamed].some((own) => own === table || own === "*" || table === "*");
}

/** Whether the step runs a view, a trigger, or a function, which may read any table. */
export function hidesReads({ unnamed = [] }: ObservedStep): boolean {
  return unnamed.includes("*");
}

export function hasQuery(step: ObservedStep): boolean {
  return /\bselect\b/.test(step.at.statement?.name ?? "") || hidesReads(step);
}

function meet(one: ObservedStep, { tables, unnamed = [] }: ObservedStep): boolean {
  return [...tables, ...unnamed].some((table) => mayUse(one, table));
}

export function errorAt(at: HandlerPoint): HandlerFault {
  return { id: at.kind === "call" || at.kind === "lookup" ? "call-failed" : "write-refused", at };
}

export function faultTrial(member: string, fault: HandlerFault): TrialPlan {
  return trialOf("fault", [{ do: "fail", member, fault }]);
}

/**
 * Returns the rule that skips a step in the middle of a loop with more than `turns` iterations. Redis commands are
 * never skipped, because they have no text to compare.
 */
export function loopRuleOf(
  step: ObservedStep,
  all: readonly ObservedStep[],
  turns = LOOP_TURNS,
): CandidateRule | false {
  const name = step.at.statement?.name;
  const same = all.filter(({ at }) => at.statement?.name === name && at.place === step.at.place);
  const most = step.tables.includes("*") ? Math.max(turns, LONG_LOOP_TURNS) : turns;
  return same.length > most && same.indexOf(step) > 1 && step !== same.at(-1) && IN_LOOP;
}
