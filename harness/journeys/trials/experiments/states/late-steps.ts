/** Compares a request after a wait with the same request without it. A harmful-looking difference raises a question. */

import type { EffectBound } from "../../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { hasEffect } from "../../../../model/run/object-states.ts";
import { writesIn } from "../../../record/journey-requests.ts";
import { isLikeEvent } from "../../columns/races/possible-events.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf, isSameCell, stateInWords } from "../bounds/step-effects.ts";
import { haveOneDirection } from "../limits/step-limits.ts";
import type { Transition } from "./explorer.ts";

type LateBound = EffectBound & { readonly kind: "secondUse" | "afterUndo" };

export function lateStepOf(route: JourneyRoute, late: Transition): LateBound | undefined {
  const wait = late.from.path.at(-1);
  const inTime = wait?.step.action.age && wait.from.next.get(late.step.name);
  if (!wait || !inTime || !hasEffect(inTime.outcome) || late.outcome === "refused") return undefined;
  // If the late request does something new, such as a refund or a new reservation, the service handles the delay.
  const usual = writesIn(inTime.changes);
  const places = inTime.changes.map(({ place }) => place);
  const isNew = late.cellChanges.some(
    (one) => !inTime.cellChanges.some((old) => isSameCell(one, old) && one.to === old.to),
  );
  if (isNew || late.changes.some(({ place }) => !places.includes(place))) return undefined;
  const isEvent = isLikeEvent(late.step.action.request, route.all);
  if (!isEvent && late.outcome !== "books") return undefined;
  return (
    lostWork(wait, inTime, late) ??
    (String(writesIn(late.changes)) === String(usual) ? revival(route, wait, late) : undefined)
  );
}

/** Finds a late request that succeeds but does not change its object, such as a payment for an expired cart. */
function lostWork(wait: Transition, inTime: Transition, late: Transition): LateBound | undefined {
  const own = inTime.cellChanges.filter(({ place }) => place === late.from.object?.place);
  const [state] = own;
  // Nothing is lost if a job did the same work during the wait, such as releasing the stock of a cancelled order.
  const isOpen = inTime.moves.some((move) => !wait.moves.some((one) => haveOneDirection(one, move)));
  const isSet = [...wait.cellChanges, ...late.cellChanges].some(
    (one) => state && isSameCell(one, state) && one.to === state.to,
  );
  if (!state || !isOpen || isSet) return undefined;
  const words = `after ${wait.step.name}, it gets a success, but does not change ${EFFECT}. In time, ${stateInWords(state, state.to)}`;
  return {
    kind: "afterUndo",
    effects: [{ place: state.place, column: state.column }],
    least: 1,
    words,
    isAfterWait: true,
  };
}

/** Finds a late request that works as usual, although a job has ended its object and released what it reserved. */
function revival(route: JourneyRoute, wait: Transition, late: Transition): LateBound | undefined {
  const ended = wait.cellChanges.find((one) => late.cellChanges.some((other) => isSameCell(one, other)));
  const held = wait.from.trail.map(({ recorded, sent }) => effectsOf(route, recorded, sent));
  const isTaken = (site: string, amount = 0): boolean =>
    held.some(({ moves }) => moves.some((one) => one.site === site && amount * (one.amount ?? 0) < 0));
  const isInserted = (place: string): boolean =>
    held.some(({ changes }) => changes.some((one) => one.kind === "insert" && one.place === place));
  const freed =
    wait.moves.find(({ site, amount }) => isTaken(site, amount))?.pattern ??
    wait.changes.find(({ kind, place }) => kind === "delete" && isInserted(place));
  if (!ended || !freed) return undefined;
  const { place } = freed;
  const again = late.moves.filter(({ pattern }) => pattern.place === place).map(({ pattern }) => pattern);
  return {
    kind: "secondUse",
    ...(again.length > 0
      ? { effects: again }
      : { effects: [{ place: ended.place, column: ended.column }], unless: { place } }),
    most: 0,
    words: `it still changes ${EFFECT} after ${wait.step.name}, although ${stateInWords(ended, ended.to)}, and a job has given back its part of ${place}`,
    isAfterWait: true,
  };
}
