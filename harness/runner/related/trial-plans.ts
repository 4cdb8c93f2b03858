/** The trials of a group, apart from its interleavings. Each is a list of turns, and the members of a turn come at once. */
import type { TrialKind } from "../../model/run/related.ts";
import type { Group, Member, Variant } from "./group.ts";

export interface TrialPlan {
  readonly kind: TrialKind;
  readonly turns: readonly (readonly Member[])[];
  readonly variant: Variant;
  /** The members of a turn go to one replica. A lock in the process may hide a race there, or a cache may cause one. */
  readonly isOneReplica?: boolean;
}

export interface TrialPlans {
  /** They run twice, first and last. What differs between the two, such as an id or a time, is not compared. */
  readonly clean: readonly TrialPlan[];
  readonly others: readonly TrialPlan[];
}

/** `rounds`: how often a race is repeated. */
export function trialPlansOf({ kind, members }: Group, rounds: number): TrialPlans {
  const shorter = kind === "same" ? members.map((one) => [one]) : shorterRuns(members);
  const clean = [[], ...shorter, members].map((sent) => inTurn("clean", sent));
  const orders = ordersOf(members).slice(1);
  const events = members.filter(({ way }) => way !== "request");
  const others = [
    ...events.map((one) => inTurn("unknown-type", [one], "unknown-type")),
    ...orders.map((order) => inTurn("order", order)),
    ...(kind === "same" ? ofSameFact(members, rounds) : ofEvents(members, rounds)),
  ];
  return { clean, others };
}

function ofSameFact(members: readonly Member[], rounds: number): readonly TrialPlan[] {
  const requests = members.filter(({ way }) => way === "request");
  const races = [members, ...requests.map((one) => [one, one])];
  return [
    ...members.map((one) => inTurn("repeat", [one, one])),
    inTurn("repeat", [...members, ...members]),
    ...races.flatMap((race) => atOnce(rounds, (round) => [round % 2 === 0 ? race : race.toReversed()])),
  ];
}

function ofEvents(members: readonly Member[], rounds: number): readonly TrialPlan[] {
  const events = members.filter(({ way }) => way !== "request");
  const twice = members.map((one) => (events.includes(one) ? [one, one] : [one]));
  return [
    ...events.map((one) => inTurn("repeat", [...members, one])),
    ...(events.length === 0 ? [] : atOnce(rounds, () => twice)),
    ...[members, members.toReversed()].map((order) => inTurn("equal-times", order, "equal-times")),
  ];
}

function atOnce(rounds: number, turnsOf: (round: number) => TrialPlan["turns"]): readonly TrialPlan[] {
  return Array.from({ length: rounds }, (_, round) => ({
    kind: "at-once",
    turns: turnsOf(round),
    variant: "plain",
    isOneReplica: round % 3 === 2,
  }));
}

function inTurn(kind: TrialKind, members: readonly Member[], variant: Variant = "plain"): TrialPlan {
  return { kind, turns: members.map((one) => [one]), variant };
}

/** What each event adds, and what a receiver sees if it skips stale events: the older ones are missing, and the newest is last. */
function shorterRuns(members: readonly Member[]): readonly (readonly Member[])[] {
  const older = members.slice(0, -1);
  const prefixes = older.map((_, index) => members.slice(0, index + 1));
  const subsets = Array.from({ length: 2 ** older.length }, (_, bits) =>
    older.filter((__, index) => bits & (1 << index)),
  );
  return [...prefixes, ...subsets.slice(0, -1).map((some) => [...some, ...members.slice(-1)])];
}

/** The declared order comes first. */
function ordersOf(members: readonly Member[]): readonly (readonly Member[])[] {
  if (members.length < 2) return [members];
  return members.flatMap((first, index) => ordersOf(members.toSpliced(index, 1)).map((rest) => [first, ...rest]));
}

const LIST = new Intl.ListFormat("en");

/** Such as `return-page, then payment-succeeded`. */
export function wordsOf({ turns, variant }: TrialPlan): string {
  const ofTurn = (turn: readonly Member[]): string => {
    const names = [...new Set(turn.map(({ name }) => name))];
    if (turn.length === 1) return names.join();
    return names.length === 1 ? `${names.join()} twice at once` : `${LIST.format(names)} at once`;
  };
  const words = turns.length === 0 ? "the setup alone" : turns.map(ofTurn).join(", then ");
  return variant === "equal-times" ? `${words}, with equal timestamps` : words;
}
