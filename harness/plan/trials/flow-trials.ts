/** The trials of an operation and Stripe's messages after it: in their order, in other orders, twice, at once, early, and late. */

import type { TrialKind } from "../../model/run/related.ts";
import type { HoldPoint, ObjectStep, TrialPlan } from "../../model/run/trial-plan.ts";
import { mayRace, RETURN } from "./stripe-facts.ts";
import { COMMITS_MAX, endingWith, type GroupPlan, inTurn, trialOf } from "./trial-steps.ts";

/** One way in which things go on at Stripe after the operation. */
export interface Story {
  /** Left out for the main story, in which the customer pays. */
  readonly name?: string;
  /** It sends the operation. */
  readonly opening: ObjectStep;
  /** Messages that an earlier story has tested. They come first. */
  readonly before: readonly string[];
  /** Its own messages that do something, in their clean order. */
  readonly members: readonly string[];
  /** The messages of the main story follow its own, and only that order is in question. */
  readonly precedesMain?: boolean;
}

/** What the first trials have shown. */
export interface FlowShape {
  readonly request: string;
  /** The messages that the operation's own calls make. */
  readonly echoes: readonly string[];
  /** Those that were accepted only after later ones. */
  readonly waiting: readonly string[];
  readonly ofSetup: readonly string[];
  /** The tables and routes that each message writes, apart from inboxes. Empty: no write shows. */
  readonly places: ReadonlyMap<string, readonly string[]>;
  readonly canHoldCommits: boolean;
  /** How often a race is repeated. */
  readonly rounds: number;
}

export function flowPlan(given: readonly [Story, ...Story[]], shape: FlowShape): GroupPlan {
  const [main] = given;
  const stories = given.filter(({ precedesMain }) => !precedesMain);
  const preceding = given.filter(({ precedesMain }) => precedesMain);
  const all = [...stories, ...preceding.map((one) => ({ ...one, members: [...one.members, ...main.members] }))];
  const disturbed = stories.flatMap((story) => disturbedTrials(story, shape));
  const bursts = disturbed.filter(({ steps }) => steps.some((step) => "members" in step && step.members.length === 2));
  return {
    clean: all.flatMap(beginningsOf),
    twins: all.map(cleanTrial),
    others: [
      ...disturbed,
      ...preceding.map((one) => storyTrial(one, "order", inTurn([...main.members, ...one.members]))),
    ],
    races: [...new Map(bursts.map((one) => [one.words, one])).values()],
    faulted: stories.map((one) => ({
      sequence: cleanTrial(one),
      events: one.members.filter((name) => name !== RETURN),
    })),
    disturbable: stories
      .filter(({ members }) => members.length > 0)
      .map((one) => ({ sequence: cleanTrial(one), movable: one.members, repeatable: [...one.before, ...one.members] })),
  };
}

export function cleanTrial(story: Story): TrialPlan {
  return storyTrial(story, "clean", inTurn(story.members));
}

/** The beginnings of the clean order show what each message adds. */
function beginningsOf(story: Story): readonly TrialPlan[] {
  const { steps, kind } = cleanTrial(story);
  return Array.from({ length: steps.length + 1 }, (_, count) => trialOf(kind, steps.slice(0, count), tagOf(story)));
}

export function storyTrial(story: Story, kind: TrialKind, steps: readonly ObjectStep[]): TrialPlan {
  return trialOf(kind, [story.opening, ...inTurn(story.before), ...steps], tagOf(story));
}

function disturbedTrials(story: Story, shape: FlowShape): readonly TrialPlan[] {
  const { name, before, members } = story;
  const all = [...before, ...members];
  // A receiver that knows each event by its id is fooled only by one that it has not seen.
  const stale = before.filter((one) => one.startsWith("customer.subscription.updated"));
  const lastOf = (late: string) =>
    storyTrial({ ...story, before: [] }, "order", inTurn([...all.filter((one) => one !== late), late]));
  return [
    ...otherOrders(members).map((order) => storyTrial(story, "order", inTurn(order))),
    ...stale.map(lastOf),
    ...(members.length === 0 ? [] : [storyTrial(story, "repeat", inTurn([...members, ...all.toReversed()]))]),
    cleanTrial(story),
    ...(name === undefined ? earlyTrials(members, shape) : []),
    ...raceTrials(story, shape),
    ...(name === undefined ? shape.ofSetup.flatMap((event) => setupTrials(story, event)) : []),
  ];
}

/** The events of the operation's own calls come before a call returns, and before each later commit. */
function earlyTrials(members: readonly string[], shape: FlowShape): readonly TrialPlan[] {
  const meanwhile = members.filter((one) => shape.echoes.includes(one));
  const rest = inTurn(members.filter((one) => !meanwhile.includes(one)));
  const points: readonly HoldPoint[] = meanwhile.length === 0 ? [] : ["call", ...commitsOf(shape, COMMITS_MAX)];
  return points.map((at) => trialOf("early", [{ do: "hold", member: shape.request, at, meanwhile }, ...rest]));
}

/** Backwards, and with each message first and last. */
function otherOrders(members: readonly string[]): readonly (readonly string[])[] {
  const moved = members.flatMap((one, index) => [
    [one, ...members.toSpliced(index, 1)],
    [...members.toSpliced(index, 1), one],
  ]);
  const orders = new Map([members, members.toReversed(), ...moved].map((order) => [order.join(), order]));
  return [...orders.values()].slice(1);
}

/** Two messages that write to one place, or one message twice. */
function raceTrials(story: Story, shape: FlowShape): readonly TrialPlan[] {
  const { places, canHoldCommits, rounds } = shape;
  const pairs = story.members.flatMap((one, index) =>
    story.members.slice(index).flatMap((other) => (mayRace(one, other) ? [[one, other] as const] : [])),
  );
  return pairs.flatMap(([one, other]) => {
    const tables = places.get(one)?.filter((place) => places.get(other)?.includes(place)) ?? [];
    if (tables.length === 0 && places.size > 0 && one !== other) return [];
    // A held commit finds a race for certain. A burst also finds one inside a process.
    const bursts = Array.from(
      { length: canHoldCommits ? 1 : 2 * rounds },
      (_, round): ObjectStep => ({ do: "deliver", members: [one, other], isOneReplica: round % 2 === 0 }),
    );
    // A duplicate that passes the first commit of its twin has found the race.
    const points = one === other ? commitsOf(shape, 1) : commitsOf(shape, COMMITS_MAX, tables);
    const holds = [...new Set([one, other])].flatMap((member) =>
      points.map((at): ObjectStep => ({ do: "hold", member, at, meanwhile: [member === one ? other : one] })),
    );
    return [...bursts, ...holds].map((step) => race(story, [one, other], step, shape));
  });
}

/** Older messages come first, unless they could do the work of the pair. */
function race(story: Story, pair: readonly string[], step: ObjectStep, { waiting }: FlowShape): TrialPlan {
  const { members } = story;
  const others = members.filter((one) => !pair.includes(one));
  const isWaiting = pair.some((one) => waiting.includes(one));
  const isOlder = (one: string): boolean => pair.some((own) => members.indexOf(one) < members.indexOf(own));
  const before = others.filter((one) => isOlder(one) && (isWaiting || !pair.some((own) => mayRace(one, own))));
  const after = others.filter((one) => !before.includes(one));
  return storyTrial(story, "at-once", [...inTurn(before), step, ...inTurn(after)]);
}

/** An event of the setup comes after the operation: for the first time, or again, as a payment's event after its refund. */
function setupTrials(story: Story, event: string): readonly TrialPlan[] {
  const steps = inTurn([...story.members, event]);
  const again = storyTrial(story, "repeat", steps);
  return [{ ...storyTrial(story, "late-setup", steps), withheld: event }, endingWith(again, " again")];
}

function commitsOf({ canHoldCommits }: FlowShape, most: number, tables?: readonly string[]): readonly HoldPoint[] {
  const length = canHoldCommits ? most : 0;
  return Array.from({ length }, (_, index) => ({ commit: index + 1, ...(tables && { tables }) }));
}

function tagOf({ name }: Story): Partial<TrialPlan> {
  return name === undefined ? {} : { story: name };
}
