/** Sends sequences of requests to one object. Each sequence is sent once, and the checkpoint after it is kept. */

import { hasEffect } from "../../../../model/run/object-states.ts";
import type { SavedState, StepOutcome } from "../../../../model/target/saved-state.ts";
import { TOO_MANY_REQUESTS } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf, type StepEffects } from "../bounds/step-effects.ts";
import type { AmountLimit } from "../limits/amount-limit.ts";
import { amountIn, unitOf } from "../limits/amount-limit.ts";
import type { Resources } from "../limits/measure-resources.ts";
import { recordingOf } from "../rivals/recording.ts";
import { labelIn } from "./action-names.ts";
import { attemptsIn } from "./attempts.ts";
import { firstPosition } from "./first-state.ts";
import type { FurtherUse } from "./further-uses.ts";
import { otherCustomerOf, refillOf } from "./further-uses.ts";
import { measureAction } from "./measure-action.ts";
import type { Wish } from "./new-operation.ts";
import type { ObjectAction, ObjectKind, Sample } from "./object-kinds.ts";
import type { Position, Trace } from "./position.ts";
import { levelAt, numbersAt } from "./position.ts";
import { savedStatesOf } from "./saved-lines.ts";
import { Sender } from "./sender.ts";
import { amountOf, reservesOf, withPresentSite } from "./step-amounts.ts";
import { outcomeOf } from "./step-outcome.ts";
import type { Step } from "./steps.ts";
import { stepOf } from "./steps.ts";
import { isSameSubject } from "./subjects.ts";
import { sendWait } from "./waits.ts";

/** The state of the object after a sequence of requests. */
export interface State extends Position {
  readonly path: readonly Transition[];
  /** The requests that were tried in this state, by name. The value is undefined for one that could not be sent. */
  readonly next: Map<string, Transition | undefined>;
}

/** One request that the search has sent, with its outcome. It leads from one state to the next. */
export interface Transition extends StepEffects {
  readonly step: Step;
  readonly sent: JourneyRequest;
  readonly outcome: StepOutcome;
  readonly breaksRule: boolean;
  /** Whether the search edited a stock or a balance right before this request. */
  readonly isEdited: boolean;
  /** The columns, such as `products.stock`, that had to be refilled before this request had an effect. */
  readonly raised: readonly string[];
  /** True if the request had no effect, and the cause may be a low stock or balance that could not be refilled. */
  readonly mayLackHeadroom: boolean;
  readonly hasVersion: boolean;
  readonly from: State;
  readonly to: State;
}

/** Whether this sequence works with the test data alone, without an edit of a stock or a balance. */
export function isNatural({ path }: State): boolean {
  return path.every(({ isEdited }) => !isEdited);
}

export function isAfterWait({ path }: State): boolean {
  return path.some(({ step }) => step.action.age);
}

/** A server error or a rate limit says nothing about the state of the object. */
function mayBeChance({ sent: { response } }: Transition): boolean {
  return response.status >= 500 || response.status === TOO_MANY_REQUESTS;
}

const explorers = new WeakMap<ObjectKind, Explorer>();

export function explorerOf(route: JourneyRoute, kind: ObjectKind): Explorer {
  const explorer = explorers.get(kind) ?? new Explorer(route, kind);
  explorers.set(kind, explorer);
  explorer.sender.route = route;
  return explorer;
}

export class Explorer {
  readonly kind: ObjectKind;
  readonly sender: Sender;
  /** The states that the snapshot has saved for this object, each with the outcomes of its requests. */
  readonly saved: readonly SavedState[];
  readonly transitions: Transition[] = [];
  readonly limits = new Map<ObjectAction, AmountLimit | undefined>();
  readonly resources = new Map<ObjectAction, Resources>();
  #start: State | undefined;

  constructor(route: JourneyRoute, kind: ObjectKind) {
    this.kind = kind;
    this.sender = new Sender(route);
    this.saved = savedStatesOf(route, kind);
  }

  async start(): Promise<State> {
    if (this.#start) return this.#start;
    const { sender, kind } = this;
    for (const action of kind.actions.filter((one) => !this.resources.has(one))) {
      sender.route.run.turn.yieldIfOver();
      const { resources, limit } = await measureAction(sender, kind, action, this.saved);
      this.resources.set(action, resources);
      this.limits.set(action, limit);
    }
    this.#start = { ...(await firstPosition(sender, kind)), path: [], next: new Map() };
    return this.#start;
  }

  /** Sends a step once in each state. A snapshot saves refusals, so one that may be chance must come again. */
  take(from: State, step: Step): Promise<Transition | undefined> {
    return this.takeSurely(from, step, mayBeChance);
  }

  /** Sends a step. A new refusal that is doubtful counts only if the service repeats it. */
  async takeSurely(from: State, step: Step, isDoubtful = (_: Transition) => true): Promise<Transition | undefined> {
    const isKnown = from.next.has(step.name);
    const first = await this.takeOnce(from, step);
    if (isKnown || first?.outcome !== "refused" || !isDoubtful(first)) return first;
    from.next.delete(step.name);
    this.transitions.splice(this.transitions.indexOf(first), 1);
    return this.takeOnce(from, step);
  }

  async takeOnce(from: State, step: Step): Promise<Transition | undefined> {
    if (!from.next.has(step.name)) from.next.set(step.name, await this.#send(from, step));
    return from.next.get(step.name);
  }

  async #send(from: State, step: Step): Promise<Transition | undefined> {
    const { sender } = this;
    sender.route.run.turn.yieldIfOver();
    const { action, way } = step;
    if (action.age) return this.#wait(from, step);
    const earlier = from.path.filter((one) => one.step.action === action);
    const use =
      way === "other"
        ? otherCustomerOf(sender.route, action, earlier.filter((one) => one.step.way === way).length)
        : way === "refilled"
          ? refillOf(sender.route, this.kind, action)
          : { sample: action, setup: [], wish: {} };
    if (use === undefined) return undefined;
    const result = await this.#attempt(from, step, use);
    if (result === undefined) return undefined;
    const { trace, next, isSuccess: _, ...facts } = result;
    const isAside = (at: number): boolean => way === "other" && at >= from.trail.length;
    const trail = next.trail.map(
      (one, at): Trace =>
        isAside(at)
          ? { ...one, chosen: new Map(), role: one === trace && use.sample !== action ? "action" : "aside" }
          : one,
    );
    return this.#add({ ...facts, step, sent: trace.sent, from }, { ...next, trail });
  }

  async #wait(from: State, step: Step): Promise<Transition | undefined> {
    const { route } = this.sender;
    const sent = await sendWait(route, this.kind, from, step.action);
    if (sent === undefined) return undefined;
    const facts = { breaksRule: false, isEdited: false, raised: [], mayLackHeadroom: false, hasVersion: false };
    const effects = effectsOf(route, sent);
    // A wait always counts as having an effect, because it moves the stored timestamps back.
    return this.#add(
      { ...facts, ...effects, outcome: "runs", step, sent, from },
      { ...from, checkpoint: sent.settled },
    );
  }

  #add(facts: Omit<Transition, "to">, next: Position): Transition {
    const path = [...facts.from.path];
    const transition = { ...facts, to: { ...next, path, next: new Map() } };
    path.push(transition);
    this.transitions.push(transition);
    return transition;
  }

  /**
   * Sends a request, and tries again with an edited stock or balance if it has no effect.
   * Returns the first result with an effect, or else the result of the first try.
   */
  async #attempt(from: State, named: Step, use: FurtherUse) {
    const [{ sender }, { action, way }] = [this, named];
    const [limit, resources] = [this.limits.get(action), this.resources.get(action) as Resources];
    const numbers = numbersAt(sender.route, from, action);
    const step = withPresentSite(named, limit, resources, numbers);
    const isResource = resources.sure.some(({ site }) => site === step.site);
    const whole =
      way === "above" && isResource ? await this.take(from, stepOf(action, "whole", named.site)) : undefined;
    const ready = await sender.replay(from, use.setup);
    const reserves = reservesOf(ready, from.path, step, resources);
    const field = limit && { ...limit, unit: unitOf(limit) };
    const amount = amountOf(step, limit, numbers, resources);
    // A repeated request keeps the ids of the earlier one, as two webhook events about the same payment do.
    const isRepeat = from.path.some((one) => one.step.action === action) && (way === "plain" || way === "refilled");
    const results = [];
    let isRefusedByStore = false;
    for (const attempt of attemptsIn({ step, reserves, amount, field, isCapped: whole?.isEdited ?? false })) {
      if (attempt.isSpare && !isRefusedByStore) continue;
      const edited = await sender.edit(ready, attempt.edits);
      isRefusedByStore = edited === undefined;
      if (edited === undefined) continue;
      const wish: Wish = {
        renews: isRepeat && limit?.site === undefined ? [] : ["id", "name"],
        amount: limit && attempt.amount !== undefined ? amountIn(limit, attempt.amount) : undefined,
        customer: this.#ownerFor(action),
        label: labelIn(action.name),
        versions: step.isStale && new Map(),
        ...use.wish,
      };
      const sent = await sender.send(edited, use.sample, wish, "action");
      if (sent === undefined) return undefined;
      const result = { ...sent, ...outcomeOf(sender.route, sent), isEdited: edited !== ready, raised: attempt.raised };
      if (hasEffect(result.outcome)) return { ...result, mayLackHeadroom: false };
      results.push(result);
    }
    const isShort = reserves.some(({ resource, level, isSure }) => isSure && level.headroom < resource.need);
    const hasEmptyLedger = resources.sure.some((one) => one.kind === "ledger" && !levelAt(ready, action, one));
    return results[0] && { ...results[0], mayLackHeadroom: (isRefusedByStore && isShort) || hasEmptyLedger };
  }

  /**
   * If the test sent this request as the owner of some other order, the search must send it as the owner of the order
   * that it explores. Returns a request with that owner's credentials, or undefined to keep the recorded credentials.
   */
  #ownerFor({ request, object }: Sample): JourneyRequest | undefined {
    const [recording, { first, samples }] = [recordingOf(this.sender.route), this.kind];
    const ownerOf = (row: Sample["object"]) =>
      [row?.creator, samples.find((one) => isSameSubject(one.object, row))?.request].find(
        (one) => one && recording.credentialsOf(one).length > 0,
      );
    const [theirs, ours] = [ownerOf(object), ownerOf(first.object)];
    const isOfOther =
      theirs && ours && recording.haveOneCustomer(request, theirs) && !recording.haveOneCustomer(request, ours);
    return isOfOther ? ours : undefined;
  }
}
