/** Plans the trials of one recorded request from the statements and calls observed in its baseline. Nothing here is random. */
import type { HandlerFault, HandlerPoint, ObjectStep, TrialPlan } from "../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../plan/trials/trial-steps.ts";

/** Limits the breakpoints of each kind (write, commit, call). A request with more gets an evenly spaced sample. */
const POINTS_MAX = { quick: 10, whole: 40 };
/**
 * The rounds of concurrent duplicates.
 * More are needed if no statement can be paused, because then only chance finds a race.
 */
const BURSTS = { beside: 2, alone: 8 };

export interface ObservedStep {
  readonly at: HandlerPoint;
  /** The tables that the step reads or writes. `*` stands for any table. */
  readonly tables: readonly string[];
  /** Whether the step commits, or has an effect at an external service. */
  readonly isDurable: boolean;
  /** For a call: its path without ids. */
  readonly path?: string | undefined;
  /** The tables whose changes this step commits. */
  readonly commits?: readonly string[] | undefined;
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

interface KillFacts {
  readonly isOnce: boolean;
  /**
   * The counts of completed effects at which an injected error has already stopped the request.
   * A kill there would leave the same state, so `--quick` skips it.
   */
  readonly stops: ReadonlySet<number>;
  /** The request's log and cache tables. A kill leaves the same business effects before and after a commit of only these. */
  readonly records: readonly string[];
  /** Whether the request writes to a store. No proxy sees the commits of SQLite, so they may come before any call. */
  readonly hasRows?: boolean;
}

export function burstTrials({ member, points }: Handler, other = member): readonly TrialPlan[] {
  const isHeld = points.some(({ at }) => at.statement && at.kind === "write");
  return Array.from({ length: isHeld ? BURSTS.beside : BURSTS.alone }, (_, round) =>
    trialOf("at-once", [{ do: "deliver", members: [member, other], isOneReplica: round % 2 === 0 }]),
  );
}

/**
 * Plans trials that pause `held` at a breakpoint while `other` runs. `--quick` pauses only after steps that commit or
 * conflict with `other`, because the remaining breakpoints give equivalent interleavings.
 */
export function heldTrials(held: Handler, other: Handler, isQuick: boolean): readonly TrialPlan[] {
  const members = [held.member, other.member];
  const points = held.points.filter(({ at }) => at.statement && !at.isImplicit);
  const follows = (before: ObservedStep | undefined): boolean =>
    before !== undefined && (!isQuick || before.isDurable || conflicts(before, other));
  const chosen = points.filter(
    (_, index) => follows(points[index - 1]) || (index === 0 && held.member === other.member),
  );
  const replies = isQuick ? points.filter(({ at }) => !at.isLate).slice(-1) : sampled(points, isQuick);
  const steps: readonly ObjectStep[] = [
    ...sampled(chosen, isQuick).map(({ at }) => ({ do: "overtake", members, at }) as const),
    ...replies.map(({ at }) => ({ do: "overtake", members, at, isAfter: true }) as const),
  ];
  return steps.map((step) => trialOf("interleaving", [step]));
}

/** Plans trials that pause a request or its background job while a worker, possibly in another process, polls for work. */
export function jobRaces({ member, points }: Handler, isQuick: boolean): readonly TrialPlan[] {
  const [first, ...late] = points.filter(({ at }) => at.isLate && !at.isImplicit);
  // Also pause before the request's own calls: a worker may pick up a committed row that the request is about to send
  // itself.
  const calls = afterFirstEffect(points).filter(({ at }) => at.kind === "call");
  const chosen = new Set([...(first ? [first] : []), ...calls, ...(isQuick ? [] : sampled(late, isQuick))]);
  return [...chosen].map(({ at }) => trialOf("interleaving", [{ do: "overtake", members: [member], at }]));
}

/**
 * Plans races between the background jobs of two requests.
 * One job pauses after it reads a table that the other job writes.
 */
export function twoJobTrials(held: Handler, other: Handler, isQuick: boolean): readonly TrialPlan[] {
  const jobOf = ({ points }: Handler) => points.filter(({ at }) => at.isLate && at.statement && !at.isImplicit);
  const [ours, theirs] = [jobOf(held), { ...other, points: jobOf(other) }];
  // Skip reads of an unknown table (`*`), such as the commands of a Redis job queue.
  const isCheck = (one: ObservedStep): boolean =>
    one.at.kind === "read" && !one.tables.includes("*") && conflicts(one, theirs);
  const chosen = ours.flatMap((one, index) => (isCheck(one) ? (ours[index + 1] ?? []) : []));
  return sampled(chosen, isQuick).map(({ at }) =>
    trialOf("interleaving", [{ do: "overtake", members: [held.member, other.member], at }]),
  );
}

export function errorTrials({ member, points }: Handler, isQuick: boolean): readonly TrialPlan[] {
  const isWorthLostReply = (at: HandlerPoint): boolean => at.kind === "call" || !isQuick;
  const sample = sampled(points, isQuick);
  // In addition to the sample, inject an error at the first write to each table and at the first call to each endpoint.
  const chosen = points.filter((one) => sample.includes(one) || (one.at.kind !== "read" && (one.at.nth ?? 1) === 1));
  const faults = chosen.flatMap(({ at, isDurable }): readonly HandlerFault[] => [
    // Skip implicit commits, and a job's Redis `eval` scripts, which belong to the queue library and not to the service.
    ...(at.isImplicit || (at.isLate && at.statement?.name === "eval") ? [] : [errorAt(at)]),
    ...(isDurable && at.statement && isWorthLostReply(at) ? [{ id: "reply-lost", at } as const] : []),
  ]);
  return faults.map((fault) => faultTrial(member, fault));
}

/**
 * Plans trials that drop the database's reply to a commit.
 * `errorTrials` omits these under `--quick`, where only requests that must be idempotent get them.
 */
export function lostCommitTrials({ member, points }: Handler): readonly TrialPlan[] {
  const commits = points.filter(({ at, isDurable }) => isDurable && at.statement && at.kind !== "call");
  return sampled(commits, true).map(({ at }) => faultTrial(member, { id: "reply-lost", at }));
}

/**
 * Plans trials in which a duplicate arrives while the first request is paused, and the first then fails.
 * A success for the duplicate may be premature.
 */
export function earlySuccessTrials({ member, points }: Handler, isQuick: boolean): readonly TrialPlan[] {
  const chosen = afterFirstEffect(points).filter(({ at }) => at.statement && !at.isLate && !at.isImplicit);
  return sampled(chosen, isQuick).map(({ at }) =>
    trialOf("fault", [{ do: "fail", member, fault: errorAt(at), hasDuplicate: true }]),
  );
}

export function lostResponseTrial(member: string): TrialPlan {
  return faultTrial(member, { id: "response-lost", at: { kind: "response", place: member } });
}

/**
 * Plans trials that kill the process. One kill between two commits or calls is enough, because any moment there leaves
 * the same state. A kill before the first one matters only if the response was already sent. A kill after the last one
 * acts as a lost response, which matters if the request must be idempotent.
 */
export function killTrials(
  { member, points }: Handler,
  isQuick: boolean,
  { isOnce, stops, records, hasRows = false }: KillFacts,
): readonly TrialPlan[] {
  const isOfRecords = ({ commits = [], at }: ObservedStep): boolean =>
    isQuick && !isOnce && !at.isLate && commits.length > 0 && commits.every((table) => records.includes(table));
  const effects = sampled(
    points.filter((one) => one.isDurable && one.at.statement && !isOfRecords(one)),
    isQuick,
  );
  const isTried = (effect: ObservedStep): boolean =>
    stops.has(points.filter(({ isDurable }) => isDurable).indexOf(effect));
  const isCall = (one: ObservedStep | undefined): boolean => one?.at.kind === "call";
  // Between a commit and a call no error stands for a kill, because the service may recover that work when it starts.
  const isBesideCall = (one: ObservedStep, index: number): boolean =>
    effects.every(isCall) ? hasRows : index > 0 && isCall(one) !== isCall(effects[index - 1]);
  const leavesNewState = (one: ObservedStep, index: number) =>
    (index > 0 && !isTried(one)) || one.at.isLate || isBesideCall(one, index);
  const before = isQuick ? effects.filter(leavesNewState) : effects;
  const needsOneKill = isOnce && before.length === 0;
  const after = effects.slice(-1).filter(({ at }) => !isQuick || at.kind === "call" || needsOneKill);
  return [
    ...before.map(({ at }) => faultTrial(member, { id: "kill", at, isAfter: false })),
    // Fail a job's call and then kill the process, because the scheduled retry may exist only in memory.
    ...effects.flatMap(({ at }) =>
      at.isLate && at.kind === "call" ? faultTrial(member, { id: "call-failed", at, thenKills: true }) : [],
    ),
    ...after.map(({ at }) => faultTrial(member, { id: "kill", at, isAfter: true })),
  ];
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

/** Whether this step and the other request use a common table, and at least one of them writes it. */
export function conflicts({ at, tables }: ObservedStep, other: Handler): boolean {
  const theirs = other.points.flatMap((one) => (at.kind === "write" || one.at.kind === "write" ? one.tables : []));
  return tables.some((table) => table === "*" || theirs.includes("*") || theirs.includes(table));
}

function errorAt(at: HandlerPoint): HandlerFault {
  return { id: at.kind === "call" || at.kind === "lookup" ? "call-failed" : "write-refused", at };
}

export function faultTrial(member: string, fault: HandlerFault): TrialPlan {
  return trialOf("fault", [{ do: "fail", member, fault }]);
}

/**
 * Picks an evenly spaced sample of breakpoints.
 * Of a statement in a loop, only the first two iterations and the last are candidates.
 */
export function sampled(all: readonly ObservedStep[], isQuick: boolean): readonly ObservedStep[] {
  const most = POINTS_MAX[isQuick ? "quick" : "whole"];
  const isLastTurn = (one: ObservedStep) =>
    all.findLast(({ at }) => at.statement?.name === one.at.statement?.name) === one;
  const points = all.filter((one) => (one.at.statement?.nth ?? 1) <= 2 || isLastTurn(one));
  return points.filter((one) => {
    const alike = points.filter(({ at }) => at.kind === one.at.kind);
    const size = one.at.kind === "read" ? most / 2 : most;
    return (
      (alike.length - 1 - alike.indexOf(one)) % Math.ceil(alike.length / size) === 0 ||
      (one === alike[0] && one.at.kind !== "read")
    );
  });
}
