/** Repeats a step for as long as it books, as the instalments of a loan do. */

import { rounded } from "../../../../core/rounded.ts";
import type { Move } from "../bounds/step-effects.ts";
import { numbersAt, ownNumbersAt } from "./position.ts";
import type { Step } from "./steps.ts";
import type { Passage, Visit, Walker } from "./walker.ts";

/** A limit that the snapshot knows is searched for longer, because the owner may have raised it. */
const REPEATS_MAX = { unlikely: 4, likely: 13, saved: 60 };

/**
 * Returns the state in which the step has reached its limit, or undefined if none was found. If the snapshot has a limit
 * and the service has none, it returns the last state, in which the step still books.
 */
export async function atLimitOf(walker: Walker, from: Visit, step: Step, isSaved: boolean): Promise<Visit | undefined> {
  let visit = from;
  for (let left = REPEATS_MAX[isSaved ? "saved" : await chanceOfLimit(walker, from, step)]; left > 0; left -= 1) {
    const passage = await walker.take(visit, step);
    // The customers of the test may be all that the object has, as with the shares of a bill.
    if (passage === undefined) return step.way === "other" ? visit : undefined;
    // A weak guard lets steps pass after the object is used up, until another limit stops them.
    if (passage.outcome !== "books") return lastUsedUp(visit, from, step) ?? visit;
    visit = passage.to;
  }
  return isSaved ? (lastUsedUp(visit, from, step) ?? (hasRoom(visit, from, step) ? undefined : visit)) : undefined;
}

/** The limit is only far away if a number still runs down, or counts up towards another one of the object. */
function hasRoom(visit: Visit, from: Visit, { action }: Step): boolean {
  const [before, now] = [ownNumbersAt(from, action), ownNumbersAt(visit, action)];
  const most = Math.max(...[...now].map(([site, value]) => (before.get(site) === value ? value : 0)));
  const runsDown = visit.path.at(-1)?.moves.some(({ amount = 0, now: left = -1 }) => amount < 0 && left >= 0);
  return runsDown || [...now].some(([site, value]) => value > (before.get(site) ?? value) && value < most);
}

/** A near limit is likely if the object has a number that a few such bookings reach. */
async function chanceOfLimit(walker: Walker, from: Visit, step: Step): Promise<"likely" | "unlikely"> {
  const { moves = [] } = (await walker.take(from, step)) ?? {};
  const limit = walker.limits.get(step.action);
  const sizes = [1, ...(limit && limit.largest === limit.huge ? [] : moves.map(({ amount = 0 }) => Math.abs(amount)))];
  const isNear = [...numbersAt(walker.sender.route, from, step.action).values()].some((value) =>
    sizes.some((size) => value > size && value < size * REPEATS_MAX.likely),
  );
  return isNear || step.action.peers.length >= REPEATS_MAX.unlikely || step.way === "large" ? "likely" : "unlikely";
}

function lastUsedUp({ path }: Visit, from: Visit, step: Step): Visit | undefined {
  return path.slice(from.path.length).findLast(({ to }) => isUsedUp(to, step))?.to;
}

/** Whether a sum has reached 0, or the number or the total of the bookings equals a fixed number of the object. */
function isUsedUp(visit: Visit, { action }: Step): boolean {
  const own = visit.path.filter((one) => one.step.action === action && one.outcome === "books");
  const [first, last] = [own[0], own.at(-1)];
  if (!first || !last || first === last) return false;
  const before = ownNumbersAt(first.from, action);
  const fixed = [...ownNumbersAt(visit, action)].flatMap(([site, value]) => (before.get(site) === value ? value : []));
  const totals = last.moves.map((move) => totalOf(own, move));
  return (
    last.moves.some(({ now }) => now === 0) || [own.length, ...totals].some((one) => one > 1 && fixed.includes(one))
  );
}

/** The sum that these steps have booked at the site of `move`, and in its direction. */
export function totalOf(passages: readonly Passage[], move: Move): number {
  const same = passages.flatMap(({ moves }) => moves.filter((one) => haveOneDirection(one, move)));
  return rounded(same.reduce((sum, { amount = 0 }) => sum + Math.abs(amount), 0));
}

export function haveOneDirection(one: Move, other: Move): boolean {
  return one.site === other.site && Math.sign(one.amount ?? 0) === Math.sign(other.amount ?? 0);
}
