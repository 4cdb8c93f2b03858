/** Plans the trials for a group that the target file declares. */

import { isScheduledPair, type TrialKind } from "../../../model/run/related.ts";
import type { TrialPlan, Variant } from "../../../model/run/trial-plan.ts";
import { type GroupPlan, inTurn, trialOf, worded } from "../../../model/run/trial-steps.ts";
import type { GroupKind } from "../../../model/target/related.ts";

/** The maximum number of identical requests in one burst. */
const CLICKS_MAX = 6;

interface GroupShape {
  readonly kind: GroupKind;
  /** The names of the group's requests and messages, in the order of the target file. */
  readonly members: readonly string[];
  /** The members that a sender delivers. The others are client requests. */
  readonly events: readonly string[];
}

/** `rounds`: how often a race is repeated. */
export function groupPlan(shape: GroupShape, rounds: number): GroupPlan {
  const { kind, members, events } = shape;
  if (kind === "race") return racePlan(members, rounds);
  if (isScheduledPair(shape)) return pairPlan(members, rounds);
  if (kind === "once" || kind === "scheduled") return repeatPlan(kind, members.join(), rounds);
  const isSame = kind === "same";
  const clean = [[], ...(isSame ? members.map((one) => [one]) : shorterRuns(members)), members].map((sent) =>
    sequence("clean", sent),
  );
  const whole = sequence("clean", members);
  const orders = ordersOf(members).slice(1);
  return {
    clean,
    twins: clean,
    others: [
      ...events.map((one) => sequence("unknown-type", [one], "unknown-type")),
      ...orders.map((order) => sequence("order", order)),
      ...(isSame ? ofSameFact : ofEvents)(shape, rounds),
    ],
    races: (isSame ? racesOfSameFact : racesOfEvents)(shape),
    // Send each event alone, because another member about the same fact would repair what the fault lost.
    faulted: isSame
      ? events.map((one) => ({ sequence: sequence("clean", [one]), events }))
      : [{ sequence: whole, events }],
    disturbable: [{ sequence: whole, movable: members, repeatable: isSame ? members : events }],
  };
}

/** Plans trials that repeat one action and race it with itself. */
function repeatPlan(kind: "once" | "scheduled", action: string, rounds: number): GroupPlan {
  const once = sequence("clean", [action]);
  const clean = [sequence("clean", []), sequence("clean", []), once, once];
  const idle: TrialPlan = { ...sequence("idle", [action]), ...worded([`${action} with nothing due`]) };
  const burstOf = (round: number) => Array<string>(kind === "once" && round % 3 === 1 ? CLICKS_MAX : 2).fill(action);
  return {
    clean: kind === "scheduled" ? [...clean, idle] : clean,
    twins: [once],
    others: [sequence("repeat", [action, action]), ...atOnce(rounds, (round) => [burstOf(round)])],
    races: [trialOf("interleaving", [{ do: "deliver", members: [action, action] }])],
    faulted: [{ sequence: once, events: [action], hasDuplicates: kind === "once" }],
    disturbable: [{ sequence: once, movable: [action], repeatable: [action] }],
  };
}

/** Plans races between two scheduled operations. Each operation's own group covers repeats and faults. */
function pairPlan(members: readonly string[], rounds: number): GroupPlan {
  const orders = ordersOf(members).map((order) => sequence("clean", order));
  const idle: TrialPlan = { ...sequence("idle", members), ...worded([`${members.join(" and ")} with nothing due`]) };
  const clean = [sequence("clean", []), sequence("clean", []), ...orders, idle];
  return { ...racePlan(members, rounds), clean, twins: orders };
}

/**
 * The baselines are all orders of all subsets of the members. Each pair races once on its own, and once after the other
 * members have run.
 */
function racePlan(members: readonly string[], rounds: number): GroupPlan {
  const clean = subsetsOf(members).flatMap((some) => ordersOf(some).map((order) => sequence("clean", order)));
  const races = subsetsOf(members)
    .filter(({ length }) => length === 2)
    .flatMap((pair) => {
      const others = members.filter((one) => !pair.includes(one));
      const race = { do: "deliver", members: pair } as const;
      return [[race], ...(others.length > 0 ? [[...inTurn(others), race]] : [])];
    });
  return {
    clean,
    twins: clean,
    others: atOnce(rounds, (round) => [round % 2 === 0 ? members : members.toReversed()]),
    races: races.map((steps) => trialOf("interleaving", steps)),
    faulted: [],
    disturbable: [{ sequence: sequence("clean", members), movable: members, repeatable: [], isRace: true }],
  };
}

/** Races each pair of members. A delivery is not raced with itself, because other scenarios cover that. */
function racesOfSameFact({ members, events }: GroupShape): readonly TrialPlan[] {
  return members.flatMap((one, index) =>
    members
      .slice(events.includes(one) ? index + 1 : index)
      .map((other) => trialOf("interleaving", [{ do: "deliver", members: [one, other] }])),
  );
}

/** Races each event with its duplicate, and with the next event. */
function racesOfEvents({ members, events }: GroupShape): readonly TrialPlan[] {
  const steps = inTurn(members);
  return members.flatMap((one, index) => {
    const [next = ""] = members.slice(index + 1);
    const race = (kind: TrialKind, other: string, count: number) =>
      trialOf(kind, steps.toSpliced(index, count, { do: "deliver", members: [one, other] }));
    if (!events.includes(one)) return [];
    return [race("at-once", one, 1), ...(events.includes(next) ? [race("interleaving", next, 2)] : [])];
  });
}

function ofSameFact({ members, events }: GroupShape, rounds: number): readonly TrialPlan[] {
  const requests = members.filter((one) => !events.includes(one));
  const races = [members, ...requests.map((one) => [one, one])];
  return [
    ...members.map((one) => sequence("repeat", [one, one])),
    sequence("repeat", [...members, ...members]),
    ...races.flatMap((race) => atOnce(rounds, (round) => [round % 2 === 0 ? race : race.toReversed()])),
  ];
}

function ofEvents({ members, events }: GroupShape, rounds: number): readonly TrialPlan[] {
  const twice = members.map((one) => (events.includes(one) ? [one, one] : [one]));
  return [
    ...events.map((one) => sequence("repeat", [...members, one])),
    ...(events.length === 0 ? [] : atOnce(rounds, () => twice)),
    ...[members, members.toReversed()].map((order) => sequence("equal-times", order, "equal-times")),
  ];
}

function atOnce(rounds: number, turnsOf: (round: number) => readonly (readonly string[])[]): readonly TrialPlan[] {
  return Array.from({ length: rounds }, (_, round) =>
    trialOf(
      "at-once",
      turnsOf(round).map((members) => ({ do: "deliver", members, isOneReplica: round % 3 === 2 })),
    ),
  );
}

function sequence(kind: TrialKind, members: readonly string[], variant?: Variant): TrialPlan {
  return trialOf(kind, inTurn(members), variant && { variant });
}

/**
 * The shorter baseline sequences. Prefixes show what each event adds. Subsets that end with the newest event show the
 * result of skipping stale events.
 */
function shorterRuns(members: readonly string[]): readonly (readonly string[])[] {
  const older = members.slice(0, -1);
  const prefixes = older.map((_, index) => members.slice(0, index + 1));
  return [
    ...prefixes,
    ...subsetsOf(older)
      .slice(0, -1)
      .map((some) => [...some, ...members.slice(-1)]),
  ];
}

/** All subsets, with the empty set first and the full set last. */
function subsetsOf(members: readonly string[]): readonly (readonly string[])[] {
  return Array.from({ length: 2 ** members.length }, (_, bits) => members.filter((__, index) => bits & (1 << index)));
}

/** All permutations, with the declared order first. */
function ordersOf(members: readonly string[]): readonly (readonly string[])[] {
  if (members.length < 2) return [members];
  return members.flatMap((first, index) => ordersOf(members.toSpliced(index, 1)).map((rest) => [first, ...rest]));
}
