/**
 * Plans the trials for an operation and the Stripe messages that follow it. Messages arrive in order, reordered, twice,
 * concurrently, early, and late.
 */

import type { TrialKind } from "../../../model/run/related.ts";
import type { HoldPoint, ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { COMMITS_MAX, endingWith, type GroupPlan, inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import { mayRace, RETURN } from "./stripe-facts.ts";

/** One possible flow of events at Stripe after the operation. */
export interface Story {
  /** Absent for the main flow, in which the customer pays. */
  readonly name?: string;
  /** The step that sends the operation. */
  readonly opening: ObjectStep;
  /** Messages that an earlier flow has tested. They are delivered first. */
  readonly before: readonly string[];
  /** This flow's messages that have an effect, in their normal order. */
  readonly members: readonly string[];
  /** Whether the main flow's messages follow this flow's. Only the order of the two flows is then tested. */
  readonly precedesMain?: boolean;
}

/** What the first trials revealed about the flow. It is the input for planning the remaining trials. */
export interface FlowShape {
  readonly request: string;
  /** The messages that the operation's own calls trigger. */
  readonly echoes: readonly string[];
  /** The messages that the service accepted only after later ones. */
  readonly waiting: readonly string[];
  readonly ofSetup: readonly string[];
  /** The tables and routes that each message writes, except inbox tables. Empty if no write was observed. */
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

/** One trial for each prefix of the normal order, to show what each message adds. */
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
  // Hold back an old event and deliver it last. Redelivering it would not test a receiver that deduplicates by event
  // id.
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

/**
 * Trials that deliver the events of the operation's own calls early: before the call returns, and before each later
 * commit.
 */
function earlyTrials(members: readonly string[], shape: FlowShape): readonly TrialPlan[] {
  const meanwhile = members.filter((one) => shape.echoes.includes(one));
  const rest = inTurn(members.filter((one) => !meanwhile.includes(one)));
  const points: readonly HoldPoint[] = meanwhile.length === 0 ? [] : ["call", ...commitsOf(shape, COMMITS_MAX)];
  return points.map((at) => trialOf("early", [{ do: "hold", member: shape.request, at, meanwhile }, ...rest]));
}

/** The orders to test: reversed, and with each message moved to the front and to the end. */
function otherOrders(members: readonly string[]): readonly (readonly string[])[] {
  const moved = members.flatMap((one, index) => [
    [one, ...members.toSpliced(index, 1)],
    [...members.toSpliced(index, 1), one],
  ]);
  const orders = new Map([members, members.toReversed(), ...moved].map((order) => [order.join(), order]));
  return [...orders.values()].slice(1);
}

/** Trials that race two messages which write to the same place, or a message and its duplicate. */
function raceTrials(story: Story, shape: FlowShape): readonly TrialPlan[] {
  const { places, canHoldCommits, rounds } = shape;
  const pairs = story.members.flatMap((one, index) =>
    story.members.slice(index).flatMap((other) => (mayRace(one, other) ? [[one, other] as const] : [])),
  );
  return pairs.flatMap(([one, other]) => {
    const tables = places.get(one)?.filter((place) => places.get(other)?.includes(place)) ?? [];
    if (tables.length === 0 && places.size > 0 && one !== other) return [];
    // Pausing a commit finds a database race deterministically. A burst also finds a race inside a process.
    const bursts = Array.from(
      { length: canHoldCommits ? 1 : 2 * rounds },
      (_, round): ObjectStep => ({ do: "deliver", members: [one, other], isOneReplica: round % 2 === 0 }),
    );
    // For a duplicate, pausing the original's first commit is enough to find the race.
    const points = one === other ? commitsOf(shape, 1) : commitsOf(shape, COMMITS_MAX, tables);
    const holds = [...new Set([one, other])].flatMap((member) =>
      points.map((at): ObjectStep => ({ do: "hold", member, at, meanwhile: [member === one ? other : one] })),
    );
    return [...bursts, ...holds].map((step) => race(story, [one, other], step, shape));
  });
}

/** Builds the trial around a race. Older messages are delivered first, unless they could do the racing pair's work. */
function race(story: Story, pair: readonly string[], step: ObjectStep, { waiting }: FlowShape): TrialPlan {
  const { members } = story;
  const others = members.filter((one) => !pair.includes(one));
  const isWaiting = pair.some((one) => waiting.includes(one));
  const isOlder = (one: string): boolean => pair.some((own) => members.indexOf(one) < members.indexOf(own));
  const before = others.filter((one) => isOlder(one) && (isWaiting || !pair.some((own) => mayRace(one, own))));
  const after = others.filter((one) => !before.includes(one));
  return storyTrial(story, "at-once", [...inTurn(before), step, ...inTurn(after)]);
}

/**
 * Trials that deliver a setup event after the operation, for the first time or again. An example is a payment event
 * after its refund.
 */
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
