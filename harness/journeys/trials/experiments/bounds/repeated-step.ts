/**
 * Plans a request that repeats the work of an earlier step of the test. An order takes its stock, and its shipment takes
 * that stock again. Or two kinds of event about one payment each send the same receipt.
 */

import { isDeepStrictEqual } from "node:util";
import type { EffectBound, EffectPattern } from "../../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { WHOLE_DATE, WHOLE_TIME } from "../../../../model/text/dates.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import type { RequestPart } from "../../../record/identity/request-parts.ts";
import { DISTINCT_CHARACTERS, partsOf, quantitiesOf } from "../../../record/identity/request-parts.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { mayBeEvent } from "../../columns/races/possible-events.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { laterThan } from "../../journey-route.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan } from "./bound-plan.ts";
import { newRowsOf, onePerSite } from "./equal-effects.ts";
import { effectsOf } from "./step-effects.ts";

/** A value without a digit, such as `invoice.paid`. */
const LABEL = /^[a-z][a-z_./:-]+$/i;

export function repeatedStepPlans(route: JourneyRoute): readonly BoundPlan[] {
  const { request, run, all, plays } = route;
  // Later requests with the same kinds of writes have no trials of their own, so check them here.
  const alike = plays.losesMemory ? [] : laterThan(route).filter(({ shape }) => shape === request.shape);
  const [group, linked] = [run.record(), new Set(recordingOf(route).all)];
  for (const one of [request, ...alike.filter((other) => linked.has(other))]) {
    const earlier = all.slice(0, all.indexOf(one));
    for (const effect of onePerSite(run.judge.bookingsIn(group, one.changes))) {
      const bound = repeatedSum(route, one, earlier, effect) ?? repeatedCall(route, one, earlier, effect);
      if (bound)
        return [boundPlan(route, one, { ...bound, repeatsStep: true }, one === request ? undefined : earlier.at(-1))];
    }
  }
  return [];
}

/** The request names no amount. It moves an object to its next state, and changes a sum just as an earlier step of that object did. */
function repeatedSum(
  route: JourneyRoute,
  request: JourneyRequest,
  earlier: readonly JourneyRequest[],
  { place, column }: EffectPattern,
): EffectBound | undefined {
  if (column === undefined || request.isScheduled || quantitiesOf(request).length > 0) return undefined;
  const movesOf = (one: JourneyRequest) =>
    writtenRows(one).flatMap((row) => {
      const by = Number(row.after?.[column]) - Number(row.before?.[column]);
      return row.place === place && by ? { id: row.id, by } : [];
    });
  const [move] = movesOf(request);
  // Only the last change of the sum counts, because a step in between may have given the amount back.
  const first = earlier.findLast((one) => movesOf(one).some(({ id }) => id === move?.id));
  if (!move || !first || first.route === request.route) return undefined;
  const size = Math.abs(move.by);
  // A sum that grows by an amount that no client has sent, such as a flat fee, may rightly count each step.
  const isSent = earlier.some((one) => quantitiesOf(one).includes(size));
  if (!isSent || !movesOf(first).some((one) => isDeepStrictEqual(one, move))) return undefined;
  const states = new Set(effectsOf(route, request).cellChanges.map((one) => one.place));
  const rowsOf = (one: JourneyRequest): readonly string[] =>
    changedRows(one.before, one.settled).flatMap((row) =>
      row.place !== place && states.has(row.place) ? `${row.place} ${row.id}` : [],
    );
  const objects = new Set(rowsOf(request));
  const isSameObject = rowsOf(first).some((row) => objects.has(row));
  const words = `${first.route} has changed ${EFFECT} by ${move.by}, and this request does that again for the same object`;
  return isSameObject ? { kind: "equalEffects", effects: [{ place, column }], most: 0, words } : undefined;
}

/** The event changes no state, but makes the very call that another kind of event has made. */
function repeatedCall(
  route: JourneyRoute,
  event: JourneyRequest,
  earlier: readonly JourneyRequest[],
  effect: EffectPattern,
): EffectBound | undefined {
  const isEvent = (one: JourneyRequest): boolean => one.onceBy === "event" || mayBeEvent(one, route.all);
  const isCall = event.changes.some(({ kind, place }) => kind === "call" && place === effect.place);
  if (!isEvent(event) || !isCall || effectsOf(route, event).cellChanges.length > 0) return undefined;
  const calls = new Set(newRowsOf(event, effect.place));
  const isRepeat = earlier.some(
    (one) =>
      isEvent(one) && newRowsOf(one, effect.place).some((call) => calls.has(call)) && reportOneObject(one, event),
  );
  const words = `two kinds of event about one object make the same call to ${EFFECT}`;
  return isRepeat ? { kind: "equalEffects", effects: [effect], most: 0, words } : undefined;
}

/** Whether two events share an id, and differ in their route or in a label of their envelope. */
function reportOneObject(one: JourneyRequest, other: JourneyRequest): boolean {
  const [ours, theirs] = [partsOf(one.request, ""), partsOf(other.request, "")];
  const isShared = ({ value }: RequestPart): boolean => theirs.some((part) => part.value === value);
  const hasOtherLabel = ours.some(
    (part) => !part.name.includes("/") && LABEL.test(String(part.value)) && !isShared(part),
  );
  const ids = ours.filter(
    ({ place, name, value }) =>
      place === "field" &&
      (mayNameId(name) || String(value).length >= DISTINCT_CHARACTERS) &&
      /\d/.test(String(value)) &&
      !WHOLE_TIME.test(String(value)) &&
      !WHOLE_DATE.test(String(value)),
  );
  return (hasOtherLabel || one.route !== other.route) && ids.some(isShared);
}
