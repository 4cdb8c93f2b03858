/**
 * Finds out which Stripe events the target acts on, using trials that are not judged. Most receivers ignore most event
 * types, and testing those would waste time.
 */
import type { ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { inTurn, membersIn, trialOf } from "../../../model/run/trial-steps.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { cleanTrial, type FlowShape, type Story, storyTrial } from "../../plan/trials/flow-trials.ts";
import type { ObjectRunner } from "../related/object-runner.ts";
import { untilEndedOrBlocked } from "../related/object-steps.ts";
import type { FirstFlow } from "./first-flow.ts";
import { type Flow, STRANGER } from "./flow.ts";
import { STORIES } from "./mailbox.ts";

/**
 * How long to wait for an event's handler while the request is paused. A slower handler is probably blocked by that
 * request's lock.
 */
const HEARD_WITHIN_MS = 200;

export interface Survey {
  /**
   * The courses that a payment can take, such as a renewal. The main story, in which the customer pays, comes first.
   */
  readonly stories: readonly [Story, ...Story[]];
  readonly shape: FlowShape;
  /** Sentences that describe what is not tested. */
  readonly omitted: readonly string[];
}

export async function surveyOf(flow: Flow, first: FirstFlow, runner: ObjectRunner, rounds: number): Promise<Survey> {
  const listener = new Listener(flow, runner);
  const { messages, echoes, waiting, ofSetup } = first;
  const places = new Map<string, readonly string[]>();
  const canHoldCommits = runner.stage.running.storeProxies.length > 0;
  const shape = { request: flow.name, echoes, waiting, ofSetup, places, canHoldCommits, rounds };
  const opening: ObjectStep = { do: "deliver", members: [flow.name] };
  const all: Story = { opening, before: [], members: messages };
  // Try several orders, because a message may have an effect only if it arrives first or early.
  const orders = [messages.toReversed(), ...messages.slice(1, -1).map((one) => [one])];
  const plans = [cleanTrial(all), ...orders.map((order) => storyTrial(all, "order", inTurn(order)))];
  await listener.play(trialOf("unknown-type", inTurn([STRANGER]), { phrases: [STRANGER] }));
  for (const plan of plans) await listener.play(plan);
  if (echoes.length > 0) await listener.playEarly(opening, echoes);
  // If no message has a visible write, keep all messages, because only the queries can show their effects.
  const isVisible = messages.some((one) => listener.placesOf(one).length > 0);
  const activeAmong = (names: readonly string[]) =>
    names.filter((one) => !isVisible || listener.placesOf(one).length > 0);
  const main = { ...all, members: activeAmong(messages) };
  const stories: [Story, ...Story[]] = [main];
  const add = async (story: Story): Promise<readonly string[]> => {
    const members = activeAmong(await listener.playStory(story));
    if (members.length === 0) return [];
    stories.push({ ...story, members });
    return members;
  };
  if (first.hasSubscription) {
    const renewed = await add({ ...main, name: STORIES.renewal, before: main.members });
    await add({ ...main, name: STORIES.cancellation, before: [...main.members, ...renewed] });
  }
  if (first.hasSession) {
    const expired = await add({ ...main, name: STORIES.unpaid });
    const twice: ObjectStep = { do: "hold", member: flow.name, at: "call", meanwhile: [flow.name] };
    if (expired.length > 0) await add({ ...main, name: STORIES.otherSession, opening: twice, precedesMain: true });
    await add({ ...main, name: STORIES.dashboard });
  }
  if (isVisible) for (const one of stories.flatMap(({ members }) => members)) places.set(one, listener.placesOf(one));
  return { stories, shape, omitted: listener.refusals };
}

/** Runs trial steps, and records the tables and dependency routes that each message's handler writes to. */
class Listener {
  readonly refusals: string[] = [];
  readonly #flow: Flow;
  readonly #runner: ObjectRunner;
  readonly #places = new Map<string, ReadonlySet<string>>();

  constructor(flow: Flow, runner: ObjectRunner) {
    this.#flow = flow;
    this.#runner = runner;
  }

  /** The tables and routes that a message writes, except inboxes, which an event of any type writes. */
  placesOf(member: string): readonly string[] {
    return [...(this.#places.get(member) ?? [])].filter((place) => !this.#places.get(STRANGER)?.has(place));
  }

  /** Runs a plan to observe its writes. The trial is judged only if it sends the event of an unknown type. */
  play(plan: TrialPlan): Promise<void> {
    return this.#runner.playOwn(plan, async (trial) => {
      await this.#take(trial, plan.steps);
      return plan.kind === "unknown-type";
    });
  }

  /** Delivers the events of each call before the call's response. `echoes` lists the events to deliver. */
  async playEarly(opening: ObjectStep, echoes: readonly string[]): Promise<void> {
    const left = new Set(echoes);
    const ends: Promise<void>[] = [];
    await this.#runner.playOwn(trialOf("early", []), async (trial) => {
      const arrive = async (): Promise<void> => {
        const due = this.#flow.newest.namesOf().filter((name) => left.delete(name));
        const ended = this.#take(trial, inTurn(due));
        ends.push(ended);
        await untilEndedOrBlocked(ended, due.length * (HEARD_WITHIN_MS + this.#runner.pace.afterMessageMs));
      };
      await this.#flow.duringCalls(arrive, () => this.#runner.step(trial, opening));
      await Promise.all(ends);
      return false;
    });
  }

  /**
   * Runs one course of a payment ("story"), such as a renewal. Resolves to the names of its events that the target
   * accepts.
   */
  async playStory(story: Story): Promise<readonly string[]> {
    const plan = storyTrial(story, "clean", []);
    let accepted: readonly string[] = [];
    await this.#runner.playOwn(plan, async (trial) => {
      await this.#take(trial, plan.steps);
      this.#flow.newest.happen(story.name);
      const own = this.#flow.newest.namesOf(story.name);
      await this.#take(trial, inTurn(own));
      // Redeliver refused messages, because they may have depended on a later one.
      await this.#take(trial, inTurn(own.filter((name) => trial.open.includes(this.#flow.member(name)))));
      accepted = own.filter((name) => trial.hasAccepted(this.#flow.member(name)));
      const { refused } = trial.record({});
      for (const name of own.filter((one) => one in refused))
        this.refusals.push(`after ${this.#flow.name}, ${name} got ${refused[name]}, so it was left out`);
      return false;
    });
    return accepted;
  }

  async #take(trial: Trial, steps: readonly ObjectStep[]): Promise<void> {
    for (const step of steps) await this.#hear(membersIn(step)[0] ?? "", () => this.#runner.step(trial, step));
  }

  async #hear(member: string, send: () => Promise<void>): Promise<void> {
    await this.#runner.bookings.newPlaces();
    await send();
    this.#places.set(
      member,
      new Set([...(this.#places.get(member) ?? []), ...(await this.#runner.bookings.newPlaces())]),
    );
  }
}
