/**
 * Checks that the service still refuses or ignores what the snapshot says it does, such as paying a paid order.
 * It finds the requests that do more than when the snapshot was saved, and those that no longer book.
 */

import { hasEffect } from "../../../../model/run/object-states.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import type { SavedState, StepOutcome } from "../../../../model/target/saved-state.ts";
import { atEndOfHeadroom, atLimitOf } from "../limits/step-limits.ts";
import type { Explorer, State, Transition } from "./explorer.ts";
import { wasNoGuard } from "./false-guards.ts";
import { newWorkOf } from "./new-work.ts";
import type { ObjectAction } from "./object-kinds.ts";
import { savedResourcesOf } from "./saved-lines.ts";
import type { Step } from "./steps.ts";
import { FRESH, isProbe, MORE_ROOM, stepNamed, TO_LIMIT } from "./steps.ts";
import { atUnnamedLimitOf, MORE_STOCK, mayHaveRunOut, raisedAnId } from "./upgrade-refusals.ts";

export interface ChangedStep {
  readonly transition: Transition;
  readonly line: SavedState;
  readonly was: StepOutcome;
}

export interface LostGuard extends ChangedStep {
  /** The change may be a new feature, so it raises a question and does not fail. */
  readonly isAsked?: true;
  /**
   * Set if the harm takes two requests. This is the first of them, which used to have no effect.
   * For example, it reopens a paid order, and `transition` then pays that order again.
   */
  readonly opening?: Transition;
  /** The new rows and messages, if the request moves no amount. */
  readonly work?: readonly StateChange[];
}

export interface Cause {
  readonly cause: string;
  /**
   * - `misfit`: the snapshot does not fit the test or its data.
   * - `stricter`: the service no longer lets the object reach the state, as after a fix.
   * - `unknown`: anything else.
   */
  readonly kind: "misfit" | "stricter" | "unknown";
}

export interface UnplayedLine extends Cause {
  readonly line: SavedState;
  /** The kinds of requests that were not checked in this state. Those that the test no longer sends are not listed. */
  readonly actions: readonly ObjectAction[];
}

export interface SavedCheck {
  readonly lost: readonly LostGuard[];
  /** The steps that booked in the snapshot, and now succeed without a booking. */
  readonly unbooked: readonly ChangedStep[];
  readonly unchecked: readonly UnplayedLine[];
}

/**
 * Goes to each state in the snapshot, and compares the outcome of each request there.
 * It follows the saved sequences, so it does not depend on which states this run's search finds.
 */
export async function checkSaved(explorer: Explorer): Promise<SavedCheck> {
  const lost: LostGuard[] = [];
  const unbooked: ChangedStep[] = [];
  const unchecked: UnplayedLine[] = [];
  const actionsIn = (names: readonly string[]) => names.flatMap((name) => stepNamed(explorer.kind, name)?.action ?? []);
  for (const line of explorer.saved) {
    const state = await reach(explorer, line.after);
    const guards = Object.entries(line.steps).filter(([, one]) => !hasEffect(one));
    if ("cause" in state) {
      unchecked.push({ line, ...state, actions: actionsIn(Object.keys(line.steps)) });
      continue;
    }
    for (const [name, was] of Object.entries(line.steps).filter(([, one]) => hasEffect(one))) {
      const step = stepNamed(explorer.kind, name);
      const transition = step && (await explorer.take(state, step));
      if (transition?.outcome === "books" && was === "runs")
        lost.push({ transition, line, was, ...(!booksAgain(explorer, transition) && { isAsked: true }) });
      if (transition && was === "books" && lacksBooking(transition)) unbooked.push({ transition, line, was });
    }
    for (const [name, was] of guards) {
      const step = stepNamed(explorer.kind, name);
      const transition = step && (await explorer.take(state, step));
      if (step && !transition && raisedAnId(step)) continue;
      const work = transition ? newWorkOf(explorer, transition, was) : [];
      if (transition === undefined) unchecked.push({ line, ...whyUnsent(name, step), actions: actionsIn([name]) });
      else if (!hasEffect(transition.outcome) && work.length === 0) continue;
      else if (await wasNoGuard(explorer, line, name, transition)) continue;
      else if (transition.outcome === "books" && (await mayHaveRunOut(explorer, line, transition)))
        unchecked.push({
          line,
          cause: `\`${name}\` now takes effect: ${MORE_STOCK}`,
          kind: "misfit",
          actions: actionsIn([name]),
        });
      else if (transition.outcome === "books") lost.push({ transition, line, was });
      else {
        lost.push(...(await reopenedBy(explorer, transition, line)));
        if (work.length > 0) lost.push({ transition, line, was, work, isAsked: true });
        else if (changesMore(explorer, { transition, line, was })) lost.push({ transition, line, was, isAsked: true });
      }
    }
  }
  return { lost, unbooked, unchecked };
}

/**
 * Whether the same step has booked earlier in the sequence. If the snapshot has no booking of that step in any state,
 * the booking itself is new, and no guard was lost.
 */
function booksAgain({ saved }: Explorer, { step: { name }, from }: Transition): boolean {
  const hasBooked = from.path.some(({ step, outcome }) => step.name === name && outcome === "books");
  return hasBooked && saved.some(({ steps }) => steps[name] === "books");
}

/** Whether it matters that a step which had no effect now changes data. */
function changesMore({ saved, kind }: Explorer, { transition, line, was }: ChangedStep): boolean {
  // An ignored request that now only adds rows may be logging that it was ignored.
  if (was === "ignored") return transition.changes.some((one) => one.kind !== "insert");
  // The request may have been refused only because it needed an earlier step, which the service no longer has.
  const followsLostStep = ({ after }: SavedState): boolean =>
    String(after.slice(0, -1)) === String(line.after) && after.slice(-1).some((name) => !stepNamed(kind, name));
  return !saved.some((next) => followsLostStep(next) && hasEffect(next.steps[transition.step.name]));
}

/** Whether a step has lost its booking. Skipping a second booking, or one beyond a limit, is a new guard instead. */
function lacksBooking({ step, outcome, from, mayLackHeadroom }: Transition): boolean {
  const isAgain = from.path.some((one) => one.step.action === step.action && one.outcome === "books");
  return (outcome === "runs" || outcome === "ignored") && !isAgain && !isProbe(step) && !mayLackHeadroom;
}

/** Sends the named requests in order. Returns the resulting state, or the reason why that state was not reached. */
async function reach(explorer: Explorer, names: readonly string[]): Promise<State | Cause> {
  let state = await explorer.start();
  for (const name of names) {
    const next = await follow(explorer, state, name);
    if (next === undefined) return whyUnsent(name, stepNamed(explorer.kind, name));
    const stopped = next.path.find(({ outcome }) => !hasEffect(outcome));
    if (stopped) return whyStopped(name, stopped);
    state = next;
  }
  return state;
}

function whyUnsent(name: string, step: Step | undefined): Cause {
  // A GET counts as a step only if it writes. If the test no longer sends it at all, lost-routes.ts reports that.
  if (step === undefined && name.startsWith("GET ")) return { kind: "stricter", cause: `\`${name}\` no longer writes` };
  if (step === undefined) return { kind: "misfit", cause: `the test has no request for \`${name}\`` };
  if (name.endsWith(TO_LIMIT)) return { kind: "unknown", cause: `\`${step.name}\` reached no limit` };
  return { kind: "misfit", cause: `\`${name}\` could not be sent` };
}

function whyStopped(name: string, { outcome, mayLackHeadroom, sent: { response } }: Transition): Cause {
  return response.status >= 500
    ? { kind: "unknown", cause: `\`${name}\` now gets ${response.status} on the way` }
    : { kind: mayLackHeadroom ? "misfit" : "stricter", cause: `\`${name}\` is now ${outcome} on the way` };
}

/** Returns the state after the named requests, or undefined if one of them can no longer be sent. */
export async function stateAfter(explorer: Explorer, names: readonly string[]): Promise<State | undefined> {
  let state: State | undefined = await explorer.start();
  for (const name of names) state &&= await follow(explorer, state, name);
  return state;
}

async function follow(explorer: Explorer, from: State, name: string): Promise<State | undefined> {
  const step = stepNamed(explorer.kind, name);
  if (step === undefined) return undefined;
  if (!name.endsWith(TO_LIMIT)) return (await explorer.take(from, step))?.to;
  if (name.includes(MORE_ROOM) || !explorer.resources.get(step.action)?.sure.length)
    return atLimitOf(explorer, from, step, true);
  return (savedResourcesOf(explorer, step.action).length > 0 ? atEndOfHeadroom : atUnnamedLimitOf)(
    explorer,
    from,
    step,
  );
}

/**
 * Checks whether the request `opening`, which used to have no effect, now lets a paid order be paid again.
 * After `opening`, it repeats the requests that led to the payment, and then the payment itself.
 * It skips requests that record an amount in a new row or send one to a provider, such as a refund.
 * After such a request, a second payment could be legitimate.
 */
async function reopenedBy(explorer: Explorer, opening: Transition, line: SavedState): Promise<readonly LostGuard[]> {
  const { path } = opening.from;
  const last = path.findLast(movesAmount);
  const [booking] = last?.moves ?? [];
  if (!last || !booking) return [];
  const { name } = last.step;
  if (explorer.saved.some(({ after, steps }) => after.includes(name) && steps[name] === "books")) return [];
  const booksAlike = ({ moves: [one] }: Transition): boolean =>
    one?.site === booking.site && one.amount === booking.amount;
  const steps = new Map([last, ...explorer.transitions.filter(booksAlike)].map(({ step }) => [step.name, step]));
  const onlyReserves = (one: Transition): boolean =>
    !reverses(last, one) && one.moves.every(({ amount, now }) => amount === undefined || now !== undefined);
  let state = opening.to;
  for (const earlier of [undefined, ...path.slice(0, path.indexOf(last)).filter(onlyReserves)]) {
    const taken = earlier && (await explorer.take(state, earlier.step));
    if (taken && hasEffect(taken.outcome)) state = taken.to;
    for (const step of steps.values()) {
      const was = line.steps[step.name] ?? line.steps[step.name + FRESH];
      const transition = was && !hasEffect(was) && (await explorer.take(state, step));
      if (was && transition && booksAlike(transition)) return [{ transition, line, was, opening }];
    }
  }
  return [];
}

/**
 * Whether the request `later` undoes `earlier`, as a refund undoes a charge.
 * It either moves a stored amount back, or sends the same amount to another route of a provider.
 */
export function reverses(later: Transition, earlier: Transition): boolean {
  const [[ours], [theirs]] = [later.moves, earlier.moves];
  if (ours?.isCall && theirs?.isCall && ours.site !== theirs.site && ours.amount === theirs.amount) return true;
  return later.moves.some(({ site, amount = 0 }) =>
    earlier.moves.some((one) => one.site === site && amount * (one.amount ?? 0) < 0),
  );
}

export function movesAmount({ moves }: Transition): boolean {
  return moves.some(({ amount }) => amount !== undefined);
}
