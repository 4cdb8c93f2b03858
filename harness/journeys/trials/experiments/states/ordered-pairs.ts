/** Finds pairs of requests that both work in a state, but may affect each other, such as "cancel" and "ship". */

import { firstOfEach } from "../../../../core/grouped.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { StepEffects } from "../bounds/step-effects.ts";
import { isAfterWait, type Transition } from "./explorer.ts";
import type { Search } from "./search.ts";

/**
 * Lists the pairs of requests in which one may change the outcome of the other. A pair may be the same request twice.
 * If a pair makes the same changes in several states, it is listed only for the first of those states.
 */
export function orderedPairsIn({ states }: Search): readonly (readonly [Transition, Transition])[] {
  const pairs = states.flatMap(({ transitions, targets, like, state }) => {
    const ready = transitions.filter(
      ({ step, outcome, isEdited }) => hasEffect(outcome) && step.way === "plain" && !isEdited,
    );
    const alters = (first: Transition, second: Transition): boolean => {
      const later =
        first.to.next.get(second.step.name) ?? targets.get(first.step.name)?.state.next.get(second.step.name);
      if (later === undefined) return first !== second;
      return later.isEdited || later.outcome !== second.outcome || workOf(later) !== workOf(second);
    };
    return (like || isAfterWait(state) ? [] : ready).flatMap((one, at) =>
      ready
        .slice(at)
        .filter((other) => alters(one, other) || alters(other, one))
        .map((other) => [one, other] as const),
    );
  });
  const idOf = (pair: readonly Transition[]): string =>
    String(pair.map((one) => `${one.step.name} ${workOf(one)}`).sort());
  return firstOfEach(pairs, idOf);
}

/**
 * Summarises what a request has changed. If two requests of one kind have equal summaries, they likely
 * ran the same code.
 */
export function workOf({ changes, cellChanges }: StepEffects): string {
  const states = cellChanges.flatMap(({ column, from, to }) => (isNumeric(to) ? column : `${column} ${from} ${to}`));
  return String([...new Set([...changes.map(({ kind, place }) => `${kind} ${place}`), ...states])].sort());
}
