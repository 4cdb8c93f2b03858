/** Plays sequences of steps on one object. Each sequence is played once, and keeps its checkpoint. */

import { lastingWorkIn } from "../../../../model/run/effect-bound.ts";
import type { SavedState, StepOutcome } from "../../../../model/target/saved-state.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { StepEffects } from "../bounds/step-effects.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { settingsOf } from "../life/key-life.ts";
import type { AmountLimit } from "../limits/amount-limit.ts";
import { amountIn, amountLimitOf, SHARE, unitOf } from "../limits/amount-limit.ts";
import { recordingOf } from "../rivals/recording.ts";
import { labelIn } from "./action-names.ts";
import { firstPosition } from "./first-state.ts";
import { otherCustomerOf, refillOf } from "./further-uses.ts";
import type { Wish } from "./new-operation.ts";
import type { ObjectAction, ObjectKind, Sample } from "./object-kinds.ts";
import type { Position, Trace } from "./position.ts";
import { numbersAt } from "./position.ts";
import type { SentOperation } from "./sender.ts";
import { Sender } from "./sender.ts";
import type { Step } from "./steps.ts";
import { stepNamed } from "./steps.ts";
import { isSameSubject } from "./subjects.ts";

/** The end of a sequence. */
export interface Visit extends Position {
  readonly path: readonly Passage[];
  /** The steps that were tried from here. A step that could not be sent has no passage. */
  readonly next: Map<string, Passage | undefined>;
}

/** One step that was sent. */
export interface Passage extends StepEffects {
  readonly step: Step;
  readonly sent: JourneyRequest;
  readonly outcome: StepOutcome;
  readonly breaksRule: boolean;
  readonly from: Visit;
  readonly to: Visit;
}

const walkers = new WeakMap<ObjectKind, Walker>();

export function walkerOf(route: JourneyRoute, kind: ObjectKind): Walker {
  const walker = walkers.get(kind) ?? new Walker(route, kind);
  walkers.set(kind, walker);
  walker.sender.route = route;
  return walker;
}

export class Walker {
  readonly kind: ObjectKind;
  readonly sender: Sender;
  /** The object's lines in the snapshot. */
  readonly saved: readonly SavedState[];
  readonly passages: Passage[] = [];
  readonly limits = new Map<ObjectAction, AmountLimit | undefined>();
  #start: Visit | undefined;

  constructor(route: JourneyRoute, kind: ObjectKind) {
    this.kind = kind;
    this.sender = new Sender(route);
    this.saved = savedStatesOf(route, kind);
  }

  async start(): Promise<Visit> {
    if (this.#start) return this.#start;
    const { sender, kind } = this;
    const steps = this.saved.flatMap((one) => Object.keys(one.steps)).flatMap((name) => stepNamed(kind, name) ?? []);
    for (const action of kind.actions) {
      const { site } = steps.find((one) => one.action === action && one.site) ?? {};
      this.limits.set(action, await amountLimitOf(sender, kind, action, site));
    }
    this.#start = { ...(await firstPosition(sender, kind)), path: [], next: new Map() };
    return this.#start;
  }

  async take(from: Visit, step: Step): Promise<Passage | undefined> {
    if (!from.next.has(step.name)) from.next.set(step.name, await this.#send(from, step));
    return from.next.get(step.name);
  }

  async #send(from: Visit, step: Step): Promise<Passage | undefined> {
    const { sender } = this;
    if (sender.route.run.turn.isOver) sender.route.run.turn.yield();
    const { action, way } = step;
    const earlier = from.path.filter((one) => one.step.action === action);
    const use =
      way === "other"
        ? otherCustomerOf(sender.route, action, earlier.filter((one) => one.step.way === way).length)
        : way === "refilled"
          ? refillOf(sender.route, this.kind, action)
          : { sample: action, setup: [], wish: {} };
    const amount = this.#amountOf(from, step);
    if (use === undefined || amount === null) return undefined;
    const ready = await sender.replay(from, use.setup);
    // A plain repeat keeps its other ids, as two events about one payment do.
    const keepsIds = earlier.length > 0 && (way === "plain" || way === "refilled") && amount === undefined;
    const wish: Wish = {
      renews: keepsIds ? [] : ["id", "name"],
      amount,
      customer: this.#ownerFor(action),
      label: labelIn(action.name),
      ...use.wish,
    };
    const result = await sender.send(ready, use.sample, wish, "action");
    if (result === undefined) return undefined;
    const { trace, next, breaksRule } = result;
    const isAside = (at: number): boolean => way === "other" && at >= from.trail.length;
    const trail = next.trail.map(
      (one, at): Trace =>
        isAside(at)
          ? { ...one, chosen: new Map(), role: one === trace && use.sample !== action ? "action" : "aside" }
          : one,
    );
    const path = [...from.path];
    const to = { ...next, trail, path, next: new Map() };
    const passage = { ...outcomeOf(sender.route, result), step, sent: trace.sent, breaksRule, from, to };
    path.push(passage);
    this.passages.push(passage);
    return passage;
  }

  /** Undefined keeps the recorded amount. Null means that the step has no amount in this state. */
  #amountOf(from: Visit, { action, way, site }: Step): Wish["amount"] | null {
    const limit = this.limits.get(action);
    if (limit === undefined) return site || way === "huge" || way === "large" ? null : undefined;
    if (way === "huge" || way === "large") return amountIn(limit, way === "huge" ? limit.huge : limit.largest);
    const whole = numbersAt(this.sender.route, from, action).get(site || (limit.site ?? ""));
    if (way === "above") return whole === undefined ? null : amountIn(limit, whole + unitOf(limit));
    if (whole === undefined || whole <= 0) return way === "whole" ? null : undefined;
    return amountIn(limit, way !== "whole" && limit.isDivisible ? SHARE * whole : whole);
  }

  /** An action that a customer took on an own object is sent by the owner of the explored one. */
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

/** A refusal books only if it leaves a usual call or a changed sum of its action behind. */
function outcomeOf(
  route: JourneyRoute,
  { trace: { recorded, sent }, isSuccess }: SentOperation,
): StepEffects & Pick<Passage, "outcome"> {
  const effects = effectsOf(route, recorded, sent);
  const { moves, changes } = effects;
  if (isSuccess) return { ...effects, outcome: moves.length > 0 ? "books" : changes.length > 0 ? "runs" : "ignored" };
  const usual = effectsOf(route, recorded).moves;
  const work = lastingWorkIn(
    changes,
    usual.map(({ pattern }) => pattern),
  );
  const lasting = moves.filter(
    ({ site, pattern }) => usual.some((one) => one.site === site) && work.some(({ place }) => place === pattern.place),
  );
  return { ...effects, moves: lasting, outcome: lasting.length > 0 ? "books" : "refused" };
}

/** A renamed table keeps its lines, because they list the same actions. */
function savedStatesOf(route: JourneyRoute, kind: ObjectKind): readonly SavedState[] {
  const { states = {} } = settingsOf(route);
  const tables = tablesIn(route.request.settled);
  const isRenamed = ([name, lines]: readonly [string, readonly SavedState[]]): boolean =>
    tables.has(kind.name) &&
    !tables.has(name) &&
    !name.includes(" /") &&
    lines.every(({ steps }) => Object.keys(steps).every((step) => stepNamed(kind, step)));
  return states[kind.name] ?? Object.entries(states).find(isRenamed)?.[1] ?? [];
}
