/** Turns a search into the plain data that the history, the snapshot, and the reports use. */

import type { ObjectState, ObjectStates, StateStep } from "../../../../model/run/object-states.ts";
import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import { type Explorer, isAfterWait, type Transition } from "./explorer.ts";
import { falseRefusalsOf } from "./false-refusals.ts";
import type { SavedCheck } from "./saved-guards.ts";
import type { Search, StateNode } from "./search.ts";
import { valuesOf } from "./state-values.ts";
import { FRESH, TO_LIMIT } from "./steps.ts";
import { isSameSubject } from "./subjects.ts";

export type Marks = Map<Transition, "failed" | "asked">;

/** The most changed amounts to keep for one request, because a bulk request may have thousands. */
const BOOKINGS_MAX = 8;

export function graphOf(explorer: Explorer, { states, bound }: Search, check: SavedCheck, marks: Marks): ObjectStates {
  const { kind, sender, saved, transitions } = explorer;
  const { run, service } = sender.route;
  const { target } = service;
  // Leave out a request that was recorded for another object and works in no state of this one.
  // It may not apply to this object at all, so its refusals prove nothing.
  const working = new Set(transitions.flatMap(({ step, outcome }) => (hasEffect(outcome) ? step.action : [])));
  for (const action of kind.actions) if (isSameSubject(action.object, kind.first.object)) working.add(action);
  const doubted = falseRefusalsOf(explorer);
  const shown = (node: StateNode): ObjectState => {
    const { after, state, targets } = node;
    const line = saved.find((one) => String(one.after) === String(after));
    const stepOf = (transition: Transition, name = transition.step.name): StateStep => {
      const { outcome, moves, sent } = transition;
      const [next, was] = [targets.get(name), line?.steps[name] ?? line?.steps[name + FRESH]];
      const isNew =
        saved.length > 0 &&
        !transition.step.action.age &&
        name === transition.step.name &&
        was !== outcome &&
        hasEffect(outcome);
      return {
        name: transition.hasVersion && !hasEffect(outcome) ? name + FRESH : name,
        route: sent.route,
        outcome,
        bookings: moves.slice(0, BOOKINGS_MAX).map(({ site, amount, isCall }) => ({ site, amount, isCall })),
        to: next && states.indexOf(next),
        was: was === outcome ? undefined : was,
        mark: isNew ? "new" : undefined,
        isExtra: transition.mayLackHeadroom || doubted.includes(transition) || undefined,
      };
    };
    const own = node.transitions.filter(({ step }) => working.has(step.action)).map((one) => stepOf(one));
    const drawn = (node.like ? [] : [...targets]).flatMap(([name, end]) =>
      name.endsWith(TO_LIMIT) || isAfterWait(end.state)
        ? end.state.path.slice(-1).map((one) => ({ ...stepOf(one, name), isExtra: true as const }))
        : [],
    );
    return { after, values: valuesOf(state), steps: [...own, ...drawn] };
  };
  const all = states.map(shown);
  return {
    object: kind.name,
    states: [...marks].reduce((graph, [transition, mark]) => withMark(graph, states, transition, mark, check), all),
    bound,
    hasLostGuard: check.lost.length + check.unbooked.length > 0 || undefined,
    isUnsaved: (run.facts.snapshot !== undefined && saved.length === 0 && !target.updatesSnapshots) || undefined,
    unchecked:
      check.unchecked.length > 0 ? [...new Set(check.unchecked.map(({ line }) => stateName(line.after)))] : undefined,
    requests: sender.requests,
    ms: Math.round(sender.ms),
  };
}

/**
 * Marks a request in the graph as failed, or as a question for the user. The search may have merged the request's
 * starting state with an equal state that a shorter sequence reaches. The mark then goes to that equal state.
 */
function withMark(
  states: ObjectState[],
  found: readonly StateNode[],
  transition: Transition,
  mark: StateStep["mark"],
  { lost, unbooked }: SavedCheck,
): ObjectState[] {
  const { step, from, sent, outcome, moves } = transition;
  const own = found.findIndex(({ state }) => state === from);
  const at =
    own >= 0
      ? own
      : from.path.reduce((now, one) => states[now]?.steps.find(({ name }) => name === one.step.name)?.to ?? now, 0);
  const state = states[at] as ObjectState;
  const bookings = moves.slice(0, BOOKINGS_MAX).map(({ site, amount, isCall }) => ({ site, amount, isCall }));
  const old = state.steps.find(({ name }) => name === step.name) ?? {
    name: step.name,
    route: sent.route,
    outcome,
    bookings,
    isExtra: true as const,
  };
  const marked = { ...old, mark, was: [...lost, ...unbooked].find((one) => one.transition === transition)?.was };
  return states.with(at, { ...state, steps: [...state.steps.filter((one) => one !== old), marked] });
}
