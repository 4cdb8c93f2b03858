/**
 * Finds requests that seem to do harm: they pay for a finished or reopened object again, or pay more than its total.
 * These signs only raise a question, unless an experiment in many-uses.ts shows that the bookings are intended.
 */

import { rounded } from "../../../../core/rounded.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isState } from "../../../../model/run/usual-names.ts";
import { objectIdsOf } from "../../../record/identity/client-ids.ts";
import { partsOf } from "../../../record/identity/request-parts.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isLikeEvent } from "../../columns/races/possible-events.ts";
import type { CellChange, Move } from "../bounds/step-effects.ts";
import { effectsOf, isSameCell, stateInWords } from "../bounds/step-effects.ts";
import type { AmountLimit } from "../limits/amount-limit.ts";
import { haveOneDirection, totalOf } from "../limits/step-limits.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { objectKindsOf } from "./object-kinds.ts";
import { ownNumbersAt } from "./position.ts";
import { movesAmount, reverses } from "./saved-guards.ts";
import { isSameSubject } from "./subjects.ts";

export interface SecondBooking {
  readonly transition: Transition;
  /** The earlier request that had the same effect, such as the first payment. */
  readonly earlier: Transition | undefined;
  readonly moves: readonly Move[];
  /** Describes the harm. The placeholder `EFFECT` stands for the table or the call that was affected. */
  readonly words: string;
  /**
   * The answer in `routes` that forbids the behaviour, such as `once per :id`. Undefined if the object was reopened.
   * The request may then rightly set the status again, so the user needs `secondUse`, which forbids only the booking.
   */
  readonly answer: string | undefined;
  /** Set if the booked amount equals a number stored in the object, which may be a unit price and not a debt. */
  readonly mayBePrice?: boolean;
}

/** Column names that suggest an amount owed. A match can make Idemproof ask the user, but never makes a route pass. */
const OWED = /total|amount/i;

/** Lists all signs of harm, because an experiment may show that a repeat is intended while its sum is too high. */
export function secondBookingsOf(explorer: Explorer, transition: Transition): readonly SecondBooking[] {
  if (transition.outcome !== "books" || transition.sent.isScheduled) return [];
  const repeat = repeatIn(transition);
  const again = repeat && (afterFinish(explorer, transition, repeat) ?? ofOneFact(explorer, transition, repeat));
  return [again, beyondAmount(explorer, transition)].flatMap((one) => one ?? []);
}

interface Repeat {
  readonly earlier: Transition;
  readonly moves: readonly Move[];
}

/**
 * Finds the earlier request that had the same effect as this one, if no other request has taken that effect back.
 * For an effect without an amount, such as an email, both must be the same kind of request, because "pay" and "ship"
 * may send different emails.
 */
function repeatIn({ from: { path }, step, moves: all }: Transition): Repeat | undefined {
  const sharedWith = (earlier: Transition) =>
    all.filter(({ site, amount }) =>
      earlier.moves.some(
        (one) =>
          one.site === site && one.amount === amount && (amount !== undefined || earlier.step.action === step.action),
      ),
    );
  const earlier = path.findLast((one) => sharedWith(one).length > 0);
  if (earlier === undefined) return undefined;
  // A refund may use another table or provider, such as store credit for a card payment. So also match by amount.
  const sizes = earlier.moves.flatMap(({ amount }) => (amount ? Math.abs(amount) : []));
  const takesBack = (later: Transition): boolean =>
    reverses(later, earlier) || later.moves.some(({ amount = 0 }) => sizes.includes(Math.abs(amount)));
  return path.slice(earlier.to.path.length).some(takesBack) ? undefined : { earlier, moves: sharedWith(earlier) };
}

/**
 * Lists the consecutive payments of the same kind that end with this request. Going backwards, the list stops at
 * another kind of request that moves an amount.
 */
export function runOf(transition: Transition, move: Move): readonly Transition[] {
  const isAlike = (one: Transition): boolean =>
    one.step.action === transition.step.action && one.moves.some((other) => haveOneDirection(other, move));
  const booking = transition.to.path.filter(movesAmount);
  return booking.slice(booking.findLastIndex((one) => !isAlike(one)) + 1);
}

export function excessInWords(total: number, site: string, whole: number): string {
  return `its amounts in ${EFFECT} add up to ${total}, although ${site} is ${whole}`;
}

function afterFinish(
  explorer: Explorer,
  transition: Transition,
  { earlier, moves }: Repeat,
): SecondBooking | undefined {
  const { step, from } = transition;
  const between = from.path.slice(earlier.to.path.length);
  const reopenerOf = (cell: CellChange) =>
    between.find(({ cellChanges }) => cellChanges.some((other) => isSameCell(cell, other)));
  // If the two payments are different kinds of requests, each must set the same final status when it is sent alone.
  const alone = step.action === earlier.step.action ? earlier : earlier.from.next.get(step.name);
  // A number that this request changes again is a version or a count, and not a final status.
  const isCount = (cell: CellChange): boolean =>
    isNumeric(cell.to) && transition.cellChanges.some((other) => isSameCell(cell, other));
  const finishing = earlier.cellChanges.filter(
    (one) =>
      finishes(earlier, one) &&
      !isCount(one) &&
      !isTimeOfUse(explorer, transition, one) &&
      alone?.cellChanges.some((other) => isSameCell(one, other) && one.to === other.to),
  );
  const again = `${senderOf(transition, earlier)} has the same effect on ${EFFECT} again`;
  const finished = finishing.find((one) => !reopenerOf(one));
  if (finished) {
    const words = `${again}, although ${stateInWords(finished, finished.to)}`;
    return { transition, earlier, moves, words, answer: `once per ${partsNaming(transition)}` };
  }
  // Only effects with an amount count here. It is right to send an email, for example, for each change of status.
  const [[reopener], amounts] = [finishing.map(reopenerOf), moves.filter(({ amount }) => amount !== undefined)];
  if (!reopener || amounts.length === 0) return undefined;
  const words = `${again}. In between, \`${reopener.step.name}\` did not undo the first effect`;
  return { transition, earlier, moves: amounts, words, answer: undefined };
}

/**
 * Whether a change marks the object as finished, such as `status = paid`. A status set by a partial payment does not.
 * A boolean or a timestamp counts only in a row that the request refers to, because elsewhere it may describe the user.
 */
function finishes(transition: Transition, { place, to }: CellChange): boolean {
  const { object, part } = transition.step.action;
  const isNamed = [object, part].some((one) => one?.place === place && one.naming.length > 0);
  if (to === null) return false;
  return /^(t|f|true|false|<today>)$/.test(to) ? isNamed : isWhole(transition, place) && (isNamed || !isNumeric(to));
}

/**
 * Whether the request pays in full: it sends no amount, or an amount that the row already stores, such as its total.
 */
function isWhole({ sent, moves }: Transition, place: string): boolean {
  const stored = writtenRows(sent).flatMap((one) =>
    one.place === place ? Object.values(one.before ?? {}).map(Number) : [],
  );
  const amounts = [...fieldsOf(sent.request).values()]
    .map(Number)
    .filter((one) => one > 1 && moves.some(({ amount = 0 }) => Math.abs(amount) === one));
  return amounts.length === 0 || amounts.some((amount) => stored.includes(amount));
}

/**
 * Whether a timestamp means "last used at", and not "finished at". A faulty second redemption also updates
 * `redeemed_at`, so an update alone is no proof: other evidence must show that the object is used many times. A
 * timestamp in whole seconds counts as updated, because two requests may fall in the same second.
 */
function isTimeOfUse(explorer: Explorer, transition: Transition, { place, column, to }: CellChange): boolean {
  const timesIn = (one: JourneyRequest) =>
    writtenRows(one).flatMap((row) =>
      row.place === place ? { was: row.before?.[column], now: row.after?.[column] } : [],
    );
  const moves = timesIn(transition.sent).some(({ was, now }) => was !== now || !/\.\d|^\d{13}/.test(now ?? ""));
  if (to !== "<today>" || !moves) return false;
  const isMovedByTest = explorer.sender.route.all.flatMap(timesIn).some(({ was, now }) => was && now && was !== now);
  return isMovedByTest || !isWhole(transition, place) || isSale(explorer, transition);
}

/** Detects that the service has stored a payment twice, for two events that differ in their id but name one payment. */
function ofOneFact(
  { sender }: Explorer,
  transition: Transition,
  { earlier, moves }: Repeat,
): SecondBooking | undefined {
  if (!isLikeEvent(transition.step.action.request, sender.route.all) || earlier.step.action !== transition.step.action)
    return undefined;
  const booked = writtenRows(transition.sent).flatMap(({ place, table, before, after = {} }) =>
    !before && !table.dependency && moves.some(({ pattern }) => pattern.place === place) ? Object.values(after) : [],
  );
  const { name } =
    objectIdsOf(earlier.sent).find(({ value }) => value !== earlier.sent.key && booked.includes(String(value))) ?? {};
  const words = `${senderOf(transition, earlier)} has the same effect on ${EFFECT} again, for the same ${name}`;
  return name === undefined ? undefined : { transition, earlier, moves, words, answer: `once per ${name}` };
}

function beyondAmount(explorer: Explorer, transition: Transition): SecondBooking | undefined {
  const limit = explorer.limits.get(transition.step.action);
  for (const move of transition.moves) {
    const run = runOf(transition, move);
    const [total, before] = [totalOf(run, move), totalOf(run.slice(0, -1), move)];
    const isOwed = ([site, whole]: readonly [string, number]): boolean => {
      if (whole <= 1 || total <= whole || before > whole) return false;
      if (limit?.isDivisible) return site === limit.site && isRequested(transition, move, limit);
      if (limit && transition.step.way === "huge")
        return (
          isRequested(transition, move, limit) &&
          whole >= limit.recorded &&
          isDebt(explorer, transition, move, site, whole)
        );
      return (
        before === whole && (run.length > 2 ? !limit || limit.site !== undefined : mayBeBill(explorer, transition))
      );
    };
    const [site, whole = 0] = fixedNumbersOf(transition, run[0] ?? transition).find(isOwed) ?? [];
    if (site === undefined) continue;
    const isOnce = run.length === 2 && !limit?.isDivisible;
    const answer = isOnce ? `once per ${partsNaming(transition)}` : `once up to ${site}`;
    const words = excessInWords(total, site, whole);
    return { transition, earlier: run.at(-2), moves: [move], words, answer, mayBePrice: isOnce };
  }
  return undefined;
}

export function isRequested({ sent }: Transition, { amount = 0 }: Move, { scale }: AmountLimit): boolean {
  return partsOf(sent.request, "").some(({ value }) => rounded(Math.abs(Number(value)) * scale) === Math.abs(amount));
}

/**
 * Whether the number `whole` of the object is an amount owed, which payments must not exceed. It counts as owed if an
 * earlier request moved exactly that amount, or if its column is named like a total. The initial balance of a gift card
 * is not owed, so it does not limit top-ups.
 */
function isDebt(
  { sender: { route } }: Explorer,
  { from, moves }: Transition,
  move: Move,
  site: string,
  whole: number,
): boolean {
  const earlier = from.trail.flatMap(({ recorded, sent }) => effectsOf(route, recorded, sent).moves);
  const ofWhole = earlier.filter((one) => Math.abs(one.amount ?? 0) === whole && one.site !== site);
  const isStart = moves.some(
    ({ now, amount = 0 }) => now !== undefined && amount > 0 && rounded(now - amount) === whole,
  );
  if (isStart || ofWhole.some((one) => [move, ...moves].some((own) => haveOneDirection(one, own)))) return false;
  return ofWhole.length > 0 || OWED.test(site.replace(/^.*\./, ""));
}

/** Whether one customer pays twice for an object that the request names, and gets nothing more for it. */
function mayBeBill(explorer: Explorer, transition: Transition): boolean {
  const { action, way } = transition.step;
  const columns = Object.keys(action.object?.cells ?? {});
  const isNamedAsBill = columns.some(isState) && columns.some((one) => OWED.test(one));
  if (way === "other" || ![action.object, action.part].some((one) => one?.naming.length)) return false;
  return isNamedAsBill || !isSale(explorer, transition);
}

/**
 * Whether the object seems to be sold many times: the test itself books it twice, or each request takes an item from a
 * stock or creates a new object, such as an order.
 */
function isSale({ sender }: Explorer, { step, moves }: Transition): boolean {
  const { object, peers, request } = step.action;
  const hasStock = moves.some(({ amount, now }) => amount === -1 && now !== undefined);
  const isRepeatedByTest = peers.some((one) => isSameSubject(one.object, object));
  const createsObject = objectKindsOf(sender.route).some(({ first }) => first.object?.creator?.route === request.route);
  return hasStock || isRepeatedByTest || createsObject;
}

/** Lists the object's numbers that have not changed since before the request `first`, such as an order's total. */
export function fixedNumbersOf({ to, step }: Transition, first: Transition): readonly (readonly [string, number])[] {
  const before = ownNumbersAt(first.from, step.action);
  return [...ownNumbersAt(to, step.action)].filter(([site, value]) => before.get(site) === value);
}

export function senderOf({ step, sent }: Transition, earlier: Transition): string {
  if (step.action !== earlier.step.action) return `after ${earlier.sent.route}, it`;
  if (step.way === "other") return "the request of another user";
  if (sent.key === earlier.sent.key) return "a repeat";
  return sent.onceBy === "event" ? "an event with a new id" : "a request with a new key";
}

/** Returns the field that identifies the request's object, such as `:id`, for a setting like `once per :id`. */
export function partsNaming({ step: { action } }: Transition): string {
  const { request, object, part } = action;
  const { use } = [object, part].flatMap((one) => one?.naming ?? [])[0] ?? {};
  if (use?.slot.kind === "path") return ":id";
  const equal = partsOf(request.request, request.route).filter(
    ({ place, value }) => place === "field" && String(value) === use?.recorded,
  );
  return (equal.find(({ name }) => name.endsWith(use?.slot.name ?? "")) ?? equal[0])?.name ?? "user";
}
