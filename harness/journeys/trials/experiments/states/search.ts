/**
 * Searches the states of an object, such as an order, breadth first. It tries every kind of request in every state.
 *
 * Two sequences of requests reach the same state if they have the same requests and leave the same values. The search
 * also stops at a cycle, such as "pause, resume", after which the values and outcomes are those of an earlier state. If
 * the service refuses or ignores a request after such a cycle, the snapshot file still lists that sequence, because
 * different code may do the check there.
 *
 * Free text from the client, such as a memo, makes a new state only if it changes the outcome of another request.
 *
 * Finally, the search adds a wait to each state, and tries each kind of request after it. It goes no deeper from there.
 */

import { firstOfEach } from "../../../../core/grouped.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { atEndOfHeadroom, atLimitOf } from "../limits/step-limits.ts";
import { type Explorer, isNatural, type State, type Transition } from "./explorer.ts";
import type { ObjectAction } from "./object-kinds.ts";
import { fingerprintOf, isMemo } from "./state-values.ts";
import type { Step } from "./steps.ts";
import { isProbe, MORE_ROOM, stepOf, TO_LIMIT, waitsOf } from "./steps.ts";

export interface StateNode {
  readonly after: readonly string[];
  readonly state: State;
  readonly parent: StateNode | undefined;
  /** An earlier state with the same values and outcomes. Each request leads to the same next state from both. */
  readonly like?: StateNode;
  readonly transitions: readonly Transition[];
  /** For each request that has an effect here, by name: the state to which it leads. */
  readonly targets: Map<string, StateNode>;
}

export interface Search {
  readonly states: readonly StateNode[];
  readonly bound: string | undefined;
  /** Set if a bound cut the search short. Up to this many steps deep, it has tried each request in each state. */
  readonly depth?: number | undefined;
}

/** The bounds of the search. `--quick`, a full run, and `init` share them, so that they save the same snapshot. */
export const BOUNDS = { depth: 10, states: 40 };

const searches = new WeakMap<Explorer, Search>();

/**
 * Runs the search. If it is interrupted, the next call reuses the results of the requests sent so far.
 * `onStates` gets the states found so far, because the run may end at any time.
 */
export async function searchOf(explorer: Explorer, onStates?: (states: readonly StateNode[]) => void): Promise<Search> {
  let search = searches.get(explorer);
  if (search) return search;
  search = await new StateSearch(explorer, false).run(onStates);
  // If one kind of request worked in no state, search again, and now treat stored free text as a change of state.
  // For example, shipping may work only after an earlier request has stored the name of a carrier.
  const working = explorer.transitions.filter(({ outcome }) => hasEffect(outcome));
  const isStuck = explorer.kind.actions.some((action) => working.every(({ step }) => step.action !== action));
  if (isStuck && working.some(isMemo)) search = await new StateSearch(explorer, true).run(onStates);
  searches.set(explorer, search);
  return search;
}

class StateSearch {
  readonly #explorer: Explorer;
  readonly #countsText: boolean;
  readonly #states: StateNode[] = [];
  readonly #byFingerprint = new Map<string, StateNode>();
  /** The names of the requests that had an effect, but led back to the state in which they were sent. */
  readonly #loops = new Set<string>();
  readonly #repeated = new Set<ObjectAction>();
  readonly #probed = new Set<ObjectAction>();
  readonly #servesOthers = new Map<ObjectAction, boolean>();
  #bound: string | undefined;
  #depth: number | undefined;

  constructor(explorer: Explorer, countsText: boolean) {
    this.#countsText = countsText;
    this.#explorer = explorer;
  }

  async run(onStates?: (states: readonly StateNode[]) => void): Promise<Search> {
    await this.#nodeAt(await this.#explorer.start(), [], undefined);
    for (const node of this.#states)
      for (const transition of node.like ? [] : node.transitions) {
        const { step, outcome, to } = transition;
        if (!hasEffect(outcome) || isProbe(step) || this.#onlyHasLessHeadroom(transition)) continue;
        onStates?.(this.#states);
        const isLoop = this.#loops.has(step.name) && this.#fingerprintOf(to) === this.#fingerprintOf(node.state);
        const target = isLoop ? node : await this.#nodeAt(to, [...node.after, step.name], node);
        if (target) node.targets.set(step.name, target);
        const isNeutral = (target?.like ?? target) === node && !this.#isMemo(transition);
        if (isNeutral && !node.after.includes(step.name)) this.#loops.add(step.name);
        if (target && outcome === "books") await this.#repeat(node, transition);
      }
    const natural = this.#states.filter(({ state, like }) => !like && isNatural(state));
    for (const node of firstOfEach(natural, ({ state }) => this.#fingerprintOf(state)))
      for (const wait of waitsOf(this.#explorer.kind)) await this.#addWait(node, stepOf(wait));
    return { states: this.#states, bound: this.#bound, depth: this.#depth };
  }

  /**
   * Whether to skip a request that was sent after the search lowered a stock or a balance on purpose. After such an
   * edit, the search follows only requests that never worked without one, such as closing a fully repaid loan.
   */
  #onlyHasLessHeadroom({ step, from }: Transition): boolean {
    const isScarce = ({ path }: State): boolean => path.some((one) => one.step.headroom);
    const worksElsewhere = (one: Transition): boolean =>
      one.step.name === step.name && hasEffect(one.outcome) && !isScarce(one.from);
    return isScarce(from) && this.#explorer.transitions.some(worksElsewhere);
  }

  async #nodeAt(state: State, after: readonly string[], parent: StateNode | undefined): Promise<StateNode | undefined> {
    const taken = state.path.map(({ step, outcome }) => `${step.name} ${outcome}`);
    const id = `${[...new Set([...after, ...taken])].sort()}  ${this.#fingerprintOf(state)}`;
    const known = this.#byFingerprint.get(id);
    if (known) return known;
    if (after.length > BOUNDS.depth || this.#isFull) {
      this.#bound = after.length > BOUNDS.depth ? `${BOUNDS.depth} steps` : `${BOUNDS.states} states`;
      this.#depth = Math.min(this.#depth ?? Infinity, after.length - 1);
      return undefined;
    }
    const node: StateNode = { after, state, parent, transitions: await this.#tryAll(state), targets: new Map() };
    let same = parent;
    while (same && this.#behaviourOf(same) !== this.#behaviourOf(node)) same = same.parent;
    const hasGuard = node.transitions.some(({ step, outcome }) => !hasEffect(outcome) && !isProbe(step));
    const needsLine = hasGuard && !state.path.slice(-1).some((one) => this.#isMemo(one));
    const found = same ? (needsLine ? { ...node, like: same, targets: same.targets } : same) : node;
    this.#byFingerprint.set(id, found);
    if (found !== same) this.#states.push(found);
    return found;
  }

  #isMemo(transition: Transition): boolean {
    return !this.#countsText && isMemo(transition);
  }

  get #isFull(): boolean {
    return this.#states.filter(({ like }) => !like).length >= BOUNDS.states;
  }

  async #tryAll(state: State): Promise<readonly Transition[]> {
    const explorer = this.#explorer;
    const transitions: (Transition | undefined)[] = [];
    for (const action of explorer.kind.actions) {
      const plain = await explorer.take(state, stepOf(action));
      transitions.push(plain);
      if (plain?.outcome === "books" && !this.#probed.has(action)) {
        this.#probed.add(action);
        for (const { site } of explorer.resources.get(action)?.sure ?? [])
          transitions.push(await explorer.take(state, stepOf(action, "short", site)));
      }
      for (const step of plain ? await this.#furtherSteps(plain) : [])
        transitions.push(await explorer.take(state, step));
    }
    return transitions.filter((one) => one !== undefined);
  }

  /**
   * Chooses the variants of a request to try next. If the request worked, the variants send amounts at and above its
   * limit. If a repeat had no effect, they send it as another customer, or with newly prepared data such as a new cart.
   */
  async #furtherSteps({ step: { action }, outcome, from }: Transition): Promise<readonly Step[]> {
    const explorer = this.#explorer;
    const limit = explorer.limits.get(action);
    if (hasEffect(outcome)) {
      if (limit?.site === undefined) return limit && limit.largest < limit.huge ? [stepOf(action, "huge")] : [];
      return (limit.isDivisible ? (["whole", "above"] as const) : (["above"] as const)).map((way) =>
        stepOf(action, way, limit.site),
      );
    }
    const first = from.path.find(({ step }) => step.action === action);
    if (first === undefined) return [];
    const other = stepOf(action, "other");
    if (!this.#servesOthers.has(action)) {
      const theirs = await explorer.take(first.from, other);
      // Check that the other customer could have sent this request in place of the first customer, with no extra refill
      // of stock or funds. If not, refusing that other customer later would say nothing about the object's state.
      this.#servesOthers.set(action, hasEffect(theirs?.outcome) && (first.isEdited || !theirs?.isEdited));
    }
    const isRepeat = from.path.at(-1)?.step.action === action;
    return [...(this.#servesOthers.get(action) ? [other] : []), ...(isRepeat ? [stepOf(action, "refilled")] : [])];
  }

  /**
   * If a request, such as a payment, moves an amount twice in a row, repeats it until it reaches a limit.
   * This is done only once for each kind of request.
   */
  async #repeat(node: StateNode, { step, from, to }: Transition): Promise<void> {
    const [explorer, { action }] = [this.#explorer, step];
    const booksAgain = to.next.get(step.name)?.outcome === "books";
    const limit = explorer.limits.get(action);
    if (!booksAgain || this.#repeated.has(action) || limit?.isDivisible || step.way === "refilled") return;
    this.#repeated.add(action);
    if (action.object === undefined && (!limit || limit.largest === limit.huge)) return;
    if (limit && limit.largest === limit.huge) await explorer.take(from, stepOf(action, "huge"));
    const isLimited = limit && step.way === "plain" && limit.largest > limit.recorded && limit.largest < limit.huge;
    const repeated = isLimited ? stepOf(action, "large") : step;
    const hasResource = Boolean(explorer.resources.get(action)?.sure.length);
    await this.#addLimit(
      node,
      repeated,
      hasResource ? MORE_ROOM : "",
      await atLimitOf(explorer, from, repeated, false),
    );
    if (hasResource) await this.#addLimit(node, step, "", await atEndOfHeadroom(explorer, from, step));
  }

  async #addLimit(node: StateNode, step: Step, headroom: string, state: State | undefined): Promise<void> {
    if (state === undefined) return;
    const name = step.name + headroom + TO_LIMIT;
    // The request has reached its limit. Do not try it with other amounts here, because the test data decides whether a
    // smaller amount still fits.
    const others = (await this.#tryAll(state)).filter((one) => one.step.action !== step.action);
    const transitions = [...others, ...[await this.#explorer.take(state, step)].filter((one) => one !== undefined)];
    const end: StateNode = { after: [...node.after, name], state, parent: node, transitions, targets: new Map() };
    this.#states.push(end);
    node.targets.set(name, end);
  }

  /** Adds the state after a wait, if a request has another outcome there, or a job has changed the object. */
  async #addWait(node: StateNode, step: Step): Promise<void> {
    const explorer = this.#explorer;
    const { to: state } = (await explorer.take(node.state, step)) ?? {};
    if (state === undefined) return;
    const transitions: Transition[] = [];
    for (const action of explorer.kind.actions) {
      const late = await explorer.take(state, stepOf(action));
      if (late) transitions.push(late);
    }
    const isSame = transitions.every((one) => one.outcome === node.state.next.get(one.step.name)?.outcome);
    if (isSame && this.#fingerprintOf(state) === this.#fingerprintOf(node.state)) return;
    const end: StateNode = { after: [...node.after, step.name], state, parent: node, transitions, targets: new Map() };
    this.#states.push(end);
    node.targets.set(step.name, end);
  }

  #fingerprintOf(state: State): string {
    const resources = [...this.#explorer.resources.values()].flatMap(({ sure }) => sure.map(({ site }) => site));
    return fingerprintOf(state, resources, this.#countsText);
  }

  #behaviourOf({ state, transitions }: StateNode): string {
    // To compare two states, use only the outcomes of unmodified requests, and of variants that had an effect.
    // Ignore the rest, such as a refused "pay with a huge amount", because they are not tried in every state.
    const telling = transitions.filter(
      ({ step: { way }, outcome }) => (hasEffect(outcome) && way !== "short") || way === "plain",
    );
    // Saving the same memo a second time changes nothing, so the request looks ignored. Count it as a normal write.
    // Otherwise the state after a memo would seem to behave differently from the state before it.
    const isRewrite = ({ step, outcome }: Transition): boolean =>
      outcome === "ignored" && state.path.some((one) => one.step.name === step.name && this.#isMemo(one));
    const outcomes = telling.map((one) => `${one.step.name} ${isRewrite(one) ? "runs" : one.outcome}`);
    return `${this.#fingerprintOf(state)} ${outcomes}`;
  }
}
