/** The trials of one recorded request, from the statements and calls of its clean play. Nothing here is random. */
import type { HandlerFault, HandlerPoint, ObjectStep, TrialPlan } from "../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../plan/trials/trial-steps.ts";

/** A long request keeps an even sample of each kind of point. */
const POINTS_MAX = { quick: 10, whole: 40 };
/** Without statements to hold, only bursts find a race. */
const BURSTS = { beside: 2, alone: 8 };

export interface ObservedStep {
  readonly at: HandlerPoint;
  /** What it reads or writes. `*` stands for any table. */
  readonly tables: readonly string[];
  /** It commits, or has an effect at a dependency. */
  readonly isDurable: boolean;
  /** The tables whose changes it commits. */
  readonly commits?: readonly string[] | undefined;
  /** Its transaction is still open, and now holds a lock on these tables. */
  readonly isLocking?: boolean;
  /** Only for a step of a job: the tables in which its poll has committed a claim. */
  readonly claimed?: readonly string[];
  /** It can wait for a lock, so a real server can end it with a deadlock. */
  readonly mayDeadlock?: boolean;
}

export interface Handler {
  readonly member: string;
  readonly points: readonly ObservedStep[];
}

interface KillFacts {
  readonly isOnce: boolean;
  /** After so many effects an error has left what a kill would, which saves that restart. */
  readonly stops: ReadonlySet<number>;
  /** The logs and caches of the request. A kill leaves the same effects before and after their commit. */
  readonly records: readonly string[];
}

export function burstTrials({ member, points }: Handler, other = member): readonly TrialPlan[] {
  const isHeld = points.some(({ at }) => at.statement && at.kind === "write");
  return Array.from({ length: isHeld ? BURSTS.beside : BURSTS.alone }, (_, round) =>
    trialOf("at-once", [{ do: "deliver", members: [member, other], isOneReplica: round % 2 === 0 }]),
  );
}

/**
 * The other request runs while this one waits. A quick run holds it only after a step that the other one can notice or
 * spoil, since the holds up to the next such step give the same interleaving.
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

/** The next poll, also that of another process, comes while the job or the request waits. */
export function jobRaces({ member, points }: Handler, isQuick: boolean): readonly TrialPlan[] {
  const [first, ...late] = points.filter(({ at }) => at.isLate && !at.isImplicit);
  // A job may also take what the request has committed, and is about to send itself.
  const calls = afterFirstEffect(points).filter(({ at }) => at.kind === "call");
  const chosen = new Set([...(first ? [first] : []), ...calls, ...(isQuick ? [] : sampled(late, isQuick))]);
  return [...chosen].map(({ at }) => trialOf("interleaving", [{ do: "overtake", members: [member], at }]));
}

/** The job of one request has read what the job of another one writes. It waits while that request and its job run. */
export function twoJobTrials(held: Handler, other: Handler, isQuick: boolean): readonly TrialPlan[] {
  const jobOf = ({ points }: Handler) => points.filter(({ at }) => at.isLate && at.statement && !at.isImplicit);
  const [ours, theirs] = [jobOf(held), { ...other, points: jobOf(other) }];
  // The commands of a queue name no table.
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
  // However long the request is, each table that it writes and each route that it calls gets an error.
  const chosen = points.filter((one) => sample.includes(one) || (one.at.kind !== "read" && (one.at.nth ?? 1) === 1));
  const faults = chosen.flatMap(({ at, isDurable }): readonly HandlerFault[] => [
    // The scripts of a queue are not the code of the service.
    ...(at.isImplicit || (at.isLate && at.statement?.name === "eval") ? [] : [errorAt(at)]),
    ...(isDurable && at.statement && isWorthLostReply(at) ? [{ id: "reply-lost", at } as const] : []),
  ]);
  return faults.map((fault) => faultTrial(member, fault));
}

/** The part of `errorTrials` that a quick run gives only to a request which promises to count once. */
export function lostCommitTrials({ member, points }: Handler): readonly TrialPlan[] {
  const commits = points.filter(({ at, isDurable }) => isDurable && at.statement && at.kind !== "call");
  return sampled(commits, true).map(({ at }) => faultTrial(member, { id: "reply-lost", at }));
}

/** A duplicate gets a success while the first request waits, and then the first one fails. */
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
 * A kill leaves the same anywhere between two effects. Before the first one it leaves nothing, unless the response is
 * out. After the last one it is a lost response, which matters to a request that promises to count once.
 */
export function killTrials(
  { member, points }: Handler,
  isQuick: boolean,
  { isOnce, stops, records }: KillFacts,
): readonly TrialPlan[] {
  const isOfRecords = ({ commits = [], at }: ObservedStep): boolean =>
    isQuick && !isOnce && !at.isLate && commits.length > 0 && commits.every((table) => records.includes(table));
  const effects = sampled(
    points.filter((one) => one.isDurable && one.at.statement && !isOfRecords(one)),
    isQuick,
  );
  const isTried = (effect: ObservedStep): boolean =>
    stops.has(points.filter(({ isDurable }) => isDurable).indexOf(effect));
  const leavesNewState = (one: ObservedStep, index: number) => (index > 0 && !isTried(one)) || one.at.isLate;
  const before = isQuick ? effects.filter(leavesNewState) : effects;
  const needsOneKill = isOnce && before.length === 0;
  const after = effects.slice(-1).filter(({ at }) => !isQuick || at.kind === "call" || needsOneKill);
  return [
    ...before.map(({ at }) => faultTrial(member, { id: "kill", at, isAfter: false })),
    // The retry of a job may exist only in the memory of its process.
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

/** One of the two writes a table that the other one uses. */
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

/** The first two turns of a loop and its last one stand for the others. */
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
