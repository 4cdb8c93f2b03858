/**
 * Plans a second operation on an object that the request has finished: with a new key or event id, from another user,
 * or through another route. It must not make the same booking again.
 */

import type { EffectPattern } from "../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../model/run/effect-bound.ts";
import { isState } from "../../../model/run/usual-names.ts";
import type { FixedRequest } from "../../play/play.ts";
import { changedRows } from "../../play/state/checkpoint.ts";
import { objectIdsOf } from "../../record/identity/client-ids.ts";
import { quantitiesOf } from "../../record/identity/request-parts.ts";
import { isSealed } from "../../record/identity/signers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { join, laterThan } from "../journey-route.ts";
import { cellsNamedBy, nameOneRow, namesChangedRow } from "../requests/named-rows.ts";
import { aimedAt, asOtherUsers, UNUSED_KEY, withNewKey } from "../requests/variants.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan, isStrict } from "./bound-plan.ts";
import type { Transition } from "./transitions.ts";
import { isSameCell, stateInWords, transitionsIn } from "./transitions.ts";

const OTHER_ROUTES_MAX = 2;
const OWED = /total|amount/i;
const ON_OFFER = /^(active|available|enabled|published)$/i;

export async function secondUsePlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run } = route;
  // If even a plain repeat runs again, the route already has a failure or a question about that.
  if (run.facts.repeat?.effect === "runs-again" || request.isScheduled) return [];
  const effects = run.judge.bookingsIn(run.record(), request.changes);
  if (effects.length === 0) return [];
  const finished = transitionsIn(route, request.changes).find((one) => finishesObject(request, one));
  const same = request.onceBy === "event" ? bookedIdOf(request, effects) : wholeAmountOf(request, effects);
  const although = finished
    ? `, although ${stateInWords(finished, finished.to)}`
    : same
      ? `, for the same ${same}`
      : "";
  if (although === "" && !isStrict(route, "secondUse")) return [];
  // A request that changes the state again, or that of another object, is a further step.
  const unless = finished && { unless: { place: finished.place, column: finished.column } };
  const planOf = (second: FixedRequest, who: string): BoundPlan =>
    boundPlan(
      route,
      second,
      {
        kind: "secondUse",
        effects,
        most: 0,
        ...unless,
        words: `${who} has the same effect on ${EFFECT} again${although}`,
      },
      request,
    );
  const withKey = request.key === undefined || isSealed(request) ? [] : [withNewKey(request, UNUSED_KEY)];
  const hasUser =
    finished && !isSealed(request) && request.onceBy !== "event" && namesChangedRow(request, finished.place);
  const users = hasUser ? asOtherUsers(request, route.all).slice(-1) : [];
  return [
    ...withKey.map((one) =>
      planOf(one, request.onceBy === "event" ? "an event with a new id" : "a request with a new key"),
    ),
    ...users.map((one) => planOf(withNewKey({ ...request, ...one }, UNUSED_KEY), "the request of another user")),
    ...(finished ? await otherFinishers(route, finished) : []).map((one) => planOf(one, `a later ${one.route}`)),
  ];
}

/** Rules out a request that leaves room for more: one that extends a period, or that pays a part of the object's amount. */
function finishesObject(request: JourneyRequest, { place, to }: Transition): boolean {
  const extendsPeriod = request.changes.some(
    ({ place: table, times = {}, was = {} }) => table === place && Object.keys(times).some((column) => was[column]),
  );
  const stored = changedRows(request.before, request.settled).flatMap((one) =>
    one.place === place ? Object.values(one.before ?? {}) : [],
  );
  const amounts = quantitiesOf(request);
  const isWhole = amounts.length === 0 || amounts.some((amount) => stored.some((value) => Number(value) === amount));
  // A flag on a row that the request does not name, such as `users.has_ordered`, only describes the user.
  const isFlag = /^(t|f|true|false|0|1|<today>)$/.test(to ?? "");
  const isNamed = namesChangedRow(request, place);
  return to !== null && !extendsPeriod && (isFlag ? isNamed : isWhole);
}

/**
 * The column, such as `orders.total`, whose whole amount the request books. That finishes the object, even if its state
 * waits for a webhook. A row that has no state or is on offer, such as a product, may be booked many times.
 */
function wholeAmountOf(request: JourneyRequest, effects: readonly EffectPattern[]): string | undefined {
  const booked = effects.flatMap(({ cells = {} }) => Object.values(cells).map((value) => Math.abs(Number(value))));
  const cells = cellsNamedBy(request);
  const whole = cells.find(
    ({ place, column, cell }) =>
      OWED.test(column) &&
      Number(cell) > 0 &&
      booked.includes(Number(cell)) &&
      cells.some((one) => one.place === place && isState(one.column) && !ON_OFFER.test(one.cell ?? "")),
  );
  return whole && `${whole.place}.${whole.column}`;
}

/** The name of an id in the event, such as that of its payment, that the service stores with the booking. */
function bookedIdOf(request: JourneyRequest, effects: readonly EffectPattern[]): string | undefined {
  const booked = changedRows(request.before, request.settled).flatMap(({ place, table, before, after = {} }) =>
    before === undefined && table.dependency === undefined && effects.some((one) => one.place === place)
      ? Object.values(after)
      : [],
  );
  return objectIdsOf(request).find(({ value }) => value !== request.key && booked.includes(String(value)))?.name;
}

/** Finds the requests to other routes that alone bring the same object into the same state. */
async function otherFinishers(route: JourneyRoute, finished: Transition): Promise<readonly FixedRequest[]> {
  const { request, run, all } = route;
  const { place, column, to } = finished;
  const candidates = all.flatMap((other) => {
    if (other.route === request.route || other.answer === "untested" || other.changes.length === 0) return [];
    const ofColumn = other.changes.filter((one) => one.place === place && column in one.cells);
    // A later request for the same object did not change its state, because ours already had.
    if (ofColumn.length === 0) return laterThan(route).includes(other) && nameOneRow(request, other) ? other : [];
    const aimed = ofColumn.some(({ cells }) => cells[column] === to) ? aimedAt(request, other) : undefined;
    return aimed ? withNewKey({ ...other, ...aimed }, UNUSED_KEY) : [];
  });
  const finishers: FixedRequest[] = [];
  for (const other of candidates.slice(0, OTHER_ROUTES_MAX)) {
    const { changes } = (await run.plays.of([join(route, other)])).trial.end;
    if (transitionsIn(route, changes).some((one) => isSameCell(one, finished) && one.to === to)) finishers.push(other);
  }
  return finishers;
}
