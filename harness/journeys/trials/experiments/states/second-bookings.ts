/** Finds requests that seem to do harm: they pay for a finished object again, or pay more than its total. */

import { rounded } from "../../../../core/rounded.ts";
import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isState } from "../../../../model/run/usual-names.ts";
import { objectIdsOf } from "../../../record/identity/client-ids.ts";
import { partsOf, quantitiesOf } from "../../../record/identity/request-parts.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isLikeEvent } from "../../columns/races/possible-events.ts";
import type { CellChange, Move } from "../bounds/step-effects.ts";
import { effectsOf, isSameCell, stateInWords } from "../bounds/step-effects.ts";
import type { AmountLimit } from "../limits/amount-limit.ts";
import { haveOneDirection, totalOf } from "../limits/step-limits.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { isNatural } from "./explorer.ts";
import { objectKindsOf } from "./object-kinds.ts";
import { ownNumbersAt } from "./position.ts";
import { movesAmount } from "./saved-guards.ts";
import type { Search } from "./search.ts";
import { TO_LIMIT } from "./steps.ts";
import { isSameSubject } from "./subjects.ts";

export interface SecondBooking {
  readonly transition: Transition;
  /** The earlier request that had the same effect, such as the first payment. */
  readonly earlier: Transition | undefined;
  readonly moves: readonly Move[];
  /** Describes the harm. The placeholder `EFFECT` stands for the table or the call that was affected. */
  readonly words: string;
  /** The setting that a user can save for this route to forbid the behaviour, such as `once per :id`. */
  readonly answer: string;
}

const INSTALMENTS = { least: 13, most: 60 };

/** Column names that suggest an amount owed. A match can make Idemproof ask the user, but never makes a route pass. */
const OWED = /total|amount/i;

export function secondBookingOf(explorer: Explorer, search: Search, transition: Transition): SecondBooking | undefined {
  if (transition.outcome !== "books" || transition.sent.isScheduled) return undefined;
  const { action } = transition.step;
  const hasEnd = search.states.some(
    ({ after, state }) =>
      after.at(-1)?.endsWith(TO_LIMIT) && state.path.at(-1)?.step.action === action && isNatural(state),
  );
  // Count only the object's own stock or balance as a limit.
  // The customer's funds do not limit how often one order may be paid.
  const hasLimit =
    hasEnd || (explorer.resources.get(action)?.sure ?? []).some(({ place }) => place === action.object?.place);
  const repeat = repeatIn(transition);
  const headroom = repeat ? headroomFor(transition, repeat) : 0;
  // A repeated payment may be an instalment. Assume so if a number in the object, such as its total, is 13 to 60 times
  // the payment. Below 13, the search can repeat the payment often enough to find the limit itself. Above 60, the
  // number is probably unrelated, as an order's total is unrelated to a small bonus.
  const isInstalment =
    hasLimit || headroom === Infinity || (headroom >= INSTALMENTS.least && headroom <= INSTALMENTS.most);
  const isPart = isInstalment || (headroom >= 2 && explorer.limits.get(action) !== undefined);
  const again =
    repeat && !isPart
      ? (afterFinish(explorer, transition, repeat) ?? ofOneFact(explorer, transition, repeat))
      : undefined;
  return again ?? beyondAmount(explorer, transition, isPart || headroom >= 2);
}

interface Repeat {
  readonly earlier: Transition;
  readonly moves: readonly Move[];
}

/**
 * Finds the earlier request that had the same effect as this one, if no other request has moved an amount since.
 * For an effect without an amount, such as an email, both must be the same kind of request, because "pay" and "ship"
 * may send different emails.
 */
function repeatIn({ from, step, moves: all }: Transition): Repeat | undefined {
  const earlier = from.path.findLast((one) => movesAmount(one) || one.step.action === step.action);
  const moves = all.filter(({ site, amount }) =>
    earlier?.moves.some(
      (one) =>
        one.site === site && one.amount === amount && (amount !== undefined || earlier.step.action === step.action),
    ),
  );
  return earlier && moves.length > 0 ? { earlier, moves } : undefined;
}

/**
 * Lists the consecutive payments of the same kind that end with this request. Going backwards, the list stops at
 * another kind of request that moves an amount. It also stops at a payment that began in the same status as this
 * request, because the status must have been reset since then, so a new payment may be due.
 */
export function runOf(transition: Transition, move: Move): readonly Transition[] {
  const isCycle = (one: Transition): boolean =>
    one !== transition &&
    one.cellChanges.some((old) => transition.cellChanges.some((now) => isSameCell(old, now) && old.from === now.from));
  const isAlike = (one: Transition): boolean =>
    one.step.action === transition.step.action && one.moves.some((other) => haveOneDirection(other, move));
  const booking = transition.to.path.filter(movesAmount);
  return booking.slice(booking.findLastIndex((one) => !isAlike(one) || isCycle(one)) + 1);
}

export function excessInWords(total: number, site: string, whole: number): string {
  return `its bookings at ${EFFECT} add up to ${total}, although ${site} is ${whole}`;
}

/**
 * Computes how many payments of this size fit into the object's largest unchanged number, such as its total.
 * Returns Infinity if each payment is for a different date, as for the months of a subscription.
 */
function headroomFor(transition: Transition, { earlier, moves }: Repeat): number {
  const datesOf = ({ changes }: Transition) =>
    changes.flatMap(({ cells }) => Object.values(cells).filter((one) => /^<in |^20\d\d-/.test(one ?? "")));
  const extendsPeriod = transition.changes.some(({ times = {}, was = {} }) =>
    Object.keys(times).some((column) => was[column]),
  );
  const hasNewDate = datesOf(transition).some((date) => !datesOf(earlier).includes(date));
  if (extendsPeriod || hasNewDate) return Infinity;
  const size = Math.max(...moves.map((move) => totalOf([transition], move)));
  return size && Math.max(0, ...fixedNumbersOf(transition, earlier).map(([, value]) => value / size));
}

function afterFinish(
  explorer: Explorer,
  transition: Transition,
  { earlier, moves }: Repeat,
): SecondBooking | undefined {
  const { step, to } = transition;
  const since = to.path.slice(earlier.to.path.length).flatMap(({ cellChanges }) => cellChanges);
  // If the two payments are different kinds of requests, each must set the same final status when it is sent alone.
  const alone = step.action === earlier.step.action ? earlier : earlier.from.next.get(step.name);
  const finished = earlier.cellChanges.find(
    (one) =>
      finishes(earlier, one) &&
      !since.some((other) => isSameCell(one, other)) &&
      !isTimeOfUse(explorer, transition, one) &&
      alone?.cellChanges.some((other) => isSameCell(one, other) && one.to === other.to),
  );
  if (finished === undefined) return undefined;
  const words = `${senderOf(transition, earlier)} has the same effect on ${EFFECT} again, although ${stateInWords(finished, finished.to)}`;
  return { transition, earlier, moves, words, answer: `once per ${partsNaming(transition)}` };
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

function beyondAmount(explorer: Explorer, transition: Transition, isPart: boolean): SecondBooking | undefined {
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
        before === whole &&
        (run.length > 2 ? !limit || limit.site !== undefined : !isPart && !isPrice(explorer, transition))
      );
    };
    const [site, whole = 0] = fixedNumbersOf(transition, run[0] ?? transition).find(isOwed) ?? [];
    if (site === undefined) continue;
    const isOnce = run.length === 2 && !limit?.isDivisible;
    const answer = isOnce ? `once per ${partsNaming(transition)}` : `once up to ${site}`;
    return { transition, earlier: run.at(-2), moves: [move], words: excessInWords(total, site, whole), answer };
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

/**
 * Whether the object's number is a price, which may rightly be paid many times. Signs of a price are: another customer
 * pays it, the request is a sale, the object counts its uses, or the object comes from seed data.
 */
function isPrice(explorer: Explorer, transition: Transition): boolean {
  const { step, changes } = transition;
  const { object, part } = step.action;
  const naming = [object, part].flatMap((one) => one?.naming.map(({ use }) => use) ?? []);
  const columns = Object.keys(object?.cells ?? {});
  const isOwn = object?.creator !== undefined || naming.some(({ slot }) => slot.kind === "path");
  const isNamedAsBill = columns.some(isState) && columns.some((one) => OWED.test(one));
  const counts = changes.some(
    ({ place, cells, was = {} }) =>
      place === object?.place && Object.keys(was).some((one) => Math.abs(Number(cells[one]) - Number(was[one])) === 1),
  );
  if (step.way === "other" || naming.length === 0) return true;
  return !isNamedAsBill && (!isOwn || counts || isSale(explorer, transition));
}

/**
 * Whether the request looks like a sale, which may be repeated. A sale takes one item from a stock, creates a new
 * order, has a quantity of 1, or is sent twice for this object by the test itself.
 */
function isSale({ sender }: Explorer, { step, moves }: Transition): boolean {
  const { object, peers, request } = step.action;
  const hasStock = moves.some(({ amount, now }) => amount === -1 && now !== undefined);
  const isRepeatedByTest = peers.some((one) => isSameSubject(one.object, object));
  const createsObject = objectKindsOf(sender.route).some(({ first }) => first.object?.creator?.route === request.route);
  return hasStock || isRepeatedByTest || createsObject || quantitiesOf(request).includes(1);
}

/** Lists the object's numbers that have not changed since before the request `first`, such as an order's total. */
function fixedNumbersOf({ to, step }: Transition, first: Transition): readonly (readonly [string, number])[] {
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
