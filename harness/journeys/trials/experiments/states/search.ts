/**
 * Searches the states of an object, such as an order, breadth first. It tries every kind of request in every state.
 *
 * Two sequences of requests reach the same state if they have the same requests and leave the same values. The search
 * also stops at a cycle, such as "pause, resume", after which the values and outcomes are those of an earlier state. If
 * the service refuses or ignores a request after such a cycle, the snapshot file still lists that sequence, because
 * different code may do the check there.
 *
 * Free text from the client, such as a memo, makes a new state only if it changes the outcome of another request.
 */

import { hasEffect } from "../../../../model/run/object-states.ts";
import { atEndOfRoom, atLimitOf } from "../limits/step-limits.ts";
import type { ObjectAction } from "./object-kinds.ts";
import { fingerprintOf, isMemo } from "./state-values.ts";
import type { Step } from "./steps.ts";
import { isProbe, MORE_ROOM, stepOf, TO_LIMIT } from "./steps.ts";
import type { Passage, Visit, Walker } from "./walker.ts";

export interface State {
  readonly after: readonly string[];
  readonly visit: Visit;
  readonly parent: State | undefined;
  /** An earlier state with the same values and outcomes. Each request leads to the same next state from both. */
  readonly like?: State;
  readonly passages: readonly Passage[];
  /** For each request that has an effect here, by name: the state to which it leads. */
  readonly targets: Map<string, State>;
}

export interface Search {
  readonly states: readonly State[];
  readonly bound: string | undefined;
}

/** The bounds of the search. `--quick`, a full run, and `init` share them, so that they save the same snapshot. */
export const BOUNDS = { depth: 10, states: 40 };

const searches = new WeakMap<Walker, Search>();

/**
 * Runs the search. If it is interrupted, the next call reuses the results of the requests sent so far.
 * `onStates` gets the states found so far, because the run may end at any time.
 */
export async function searchOf(walker: Walker, onStates?: (states: readonly State[]) => void): Promise<Search> {
  let search = searches.get(walker);
  if (search) return search;
  search = await new StateSearch(walker, false).run(onStates);
  // If one kind of request worked in no state, search again, and now treat stored free text as a change of state.
  // For example, shipping may work only after an earlier request has stored the name of a carrier.
  const working = walker.passages.filter(({ outcome }) => hasEffect(outcome));
  const isStuck = walker.kind.actions.some((action) => working.every(({ step }) => step.action !== action));
  if (isStuck && working.some(isMemo)) search = await new StateSearch(walker, true).run(onStates);
  searches.set(walker, search);
  return search;
}

class StateSearch {
  readonly #walker: Walker;
  readonly #countsText: boolean;
  readonly #states: State[] = [];
  readonly #byFingerprint = new Map<string, State>();
  /** The names of the requests that had an effect, but led back to the state in which they were sent. */
  readonly #loops = new Set<string>();
  readonly #repeated = new Set<ObjectAction>();
  readonly #probed = new Set<ObjectAction>();
  readonly #servesOthers = new Map<ObjectAction, boolean>();
  #bound: string | undefined;

  constructor(walker: Walker, countsText: boolean) {
    this.#countsText = countsText;
    this.#walker = walker;
  }

  async run(onStates?: (states: readonly State[]) => void): Promise<Search> {
    await this.#stateAt(await this.#walker.start(), [], undefined);
    for (const state of this.#states)
      for (const passage of state.like ? [] : state.passages) {
        const { step, outcome, to } = passage;
        if (!hasEffect(outcome) || isProbe(step) || this.#onlyHasLessRoom(passage)) continue;
        onStates?.(this.#states);
        const isLoop = this.#loops.has(step.name) && this.#fingerprintOf(to) === this.#fingerprintOf(state.visit);
        const target = isLoop ? state : await this.#stateAt(to, [...state.after, step.name], state);
        if (target) state.targets.set(step.name, target);
        const isNeutral = (target?.like ?? target) === state && !this.#isMemo(passage);
        if (isNeutral && !state.after.includes(step.name)) this.#loops.add(step.name);
        if (target && outcome === "books") await this.#repeat(state, passage);
      }
    return { states: this.#states, bound: this.#bound };
  }

  /**
   * Whether to skip a request that was sent after the search lowered a stock or a balance on purpose. After such an
   * edit, the search follows only requests that never worked without one, such as closing a fully repaid loan.
   */
  #onlyHasLessRoom({ step, from }: Passage): boolean {
    const isScarce = ({ path }: Visit): boolean => path.some((one) => one.step.room);
    const worksElsewhere = (one: Passage): boolean =>
      one.step.name === step.name && hasEffect(one.outcome) && !isScarce(one.from);
    return isScarce(from) && this.#walker.passages.some(worksElsewhere);
  }

  async #stateAt(visit: Visit, after: readonly string[], parent: State | undefined): Promise<State | undefined> {
    const taken = visit.path.map(({ step, outcome }) => `${step.name} ${outcome}`);
    const id = `${[...new Set([...after, ...taken])].sort()}  ${this.#fingerprintOf(visit)}`;
    const known = this.#byFingerprint.get(id);
    if (known) return known;
    if (after.length > BOUNDS.depth || this.#isFull) {
      this.#bound = after.length > BOUNDS.depth ? `${BOUNDS.depth} steps` : `${BOUNDS.states} states`;
      return undefined;
    }
    const state: State = { after, visit, parent, passages: await this.#tryAll(visit), targets: new Map() };
    let same = parent;
    while (same && this.#behaviourOf(same) !== this.#behaviourOf(state)) same = same.parent;
    const hasGuard = state.passages.some(({ step, outcome }) => !hasEffect(outcome) && !isProbe(step));
    const needsLine = hasGuard && !visit.path.slice(-1).some((one) => this.#isMemo(one));
    const found = same ? (needsLine ? { ...state, like: same, targets: same.targets } : same) : state;
    this.#byFingerprint.set(id, found);
    if (found !== same) this.#states.push(found);
    return found;
  }

  #isMemo(passage: Passage): boolean {
    return !this.#countsText && isMemo(passage);
  }

  get #isFull(): boolean {
    return this.#states.filter(({ like }) => !like).length >= BOUNDS.states;
  }

  async #tryAll(visit: Visit): Promise<readonly Passage[]> {
    const walker = this.#walker;
    const passages: (Passage | undefined)[] = [];
    for (const action of walker.kind.actions) {
      const plain = await walker.take(visit, stepOf(action));
      passages.push(plain);
      if (plain?.outcome === "books" && !this.#probed.has(action)) {
        this.#probed.add(action);
        for (const { site } of walker.supplies.get(action)?.sure ?? [])
          passages.push(await walker.take(visit, stepOf(action, "short", site)));
      }
      for (const step of plain ? await this.#furtherSteps(plain) : []) passages.push(await walker.take(visit, step));
    }
    return passages.filter((one) => one !== undefined);
  }

  /**
   * Chooses the variants of a request to try next. If the request worked, the variants send amounts at and above its
   * limit. If a repeat had no effect, they send it as another customer, or with newly prepared data such as a new cart.
   */
  async #furtherSteps({ step: { action }, outcome, from }: Passage): Promise<readonly Step[]> {
    const walker = this.#walker;
    const limit = walker.limits.get(action);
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
      const theirs = await walker.take(first.from, other);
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
  async #repeat(state: State, { step, from, to }: Passage): Promise<void> {
    const [walker, { action }] = [this.#walker, step];
    const booksAgain = to.next.get(step.name)?.outcome === "books";
    const limit = walker.limits.get(action);
    if (!booksAgain || this.#repeated.has(action) || limit?.isDivisible || step.way === "refilled") return;
    this.#repeated.add(action);
    if (action.object === undefined && (!limit || limit.largest === limit.huge)) return;
    if (limit && limit.largest === limit.huge) await walker.take(from, stepOf(action, "huge"));
    const isLimited = limit && step.way === "plain" && limit.largest > limit.recorded && limit.largest < limit.huge;
    const repeated = isLimited ? stepOf(action, "large") : step;
    const hasSupply = Boolean(walker.supplies.get(action)?.sure.length);
    await this.#addLimit(state, repeated, hasSupply ? MORE_ROOM : "", await atLimitOf(walker, from, repeated, false));
    if (hasSupply) await this.#addLimit(state, step, "", await atEndOfRoom(walker, from, step));
  }

  async #addLimit(state: State, step: Step, room: string, visit: Visit | undefined): Promise<void> {
    if (visit === undefined) return;
    const name = step.name + room + TO_LIMIT;
    // The request has reached its limit. Do not try it with other amounts here, because the test data decides whether a
    // smaller amount still fits.
    const others = (await this.#tryAll(visit)).filter((one) => one.step.action !== step.action);
    const passages = [...others, ...[await this.#walker.take(visit, step)].filter((one) => one !== undefined)];
    const end: State = { after: [...state.after, name], visit, parent: state, passages, targets: new Map() };
    this.#states.push(end);
    state.targets.set(name, end);
  }

  #fingerprintOf(visit: Visit): string {
    const supplies = [...this.#walker.supplies.values()].flatMap(({ sure }) => sure.map(({ site }) => site));
    return fingerprintOf(visit, supplies, this.#countsText);
  }

  #behaviourOf({ visit, passages }: State): string {
    // To compare two states, use only the outcomes of unmodified requests, and of variants that had an effect.
    // Ignore the rest, such as a refused "pay with a huge amount", because they are not tried in every state.
    const telling = passages.filter(
      ({ step: { way }, outcome }) => (hasEffect(outcome) && way !== "short") || way === "plain",
    );
    // Saving the same memo a second time changes nothing, so the request looks ignored. Count it as a normal write.
    // Otherwise the state after a memo would seem to behave differently from the state before it.
    const isRewrite = ({ step, outcome }: Passage): boolean =>
      outcome === "ignored" && visit.path.some((one) => one.step.name === step.name && this.#isMemo(one));
    const outcomes = telling.map((one) => `${one.step.name} ${isRewrite(one) ? "runs" : one.outcome}`);
    return `${this.#fingerprintOf(visit)} ${outcomes}`;
  }
}
