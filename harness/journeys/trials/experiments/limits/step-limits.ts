/** Repeats a request on one object until it has no more effect, like the instalments of a loan. */

import { rounded } from "../../../../core/rounded.ts";
import type { Move } from "../bounds/step-effects.ts";
import type { Explorer, State, Transition } from "../states/explorer.ts";
import { levelAt, ownNumbersAt } from "../states/position.ts";
import type { Step } from "../states/steps.ts";
import { variantOf } from "../states/steps.ts";
import { REPEATS_MAX, untilRefused } from "./repeats.ts";

/** One more than the usual 12 repeats, so that we see the refusal at a limit of 12, such as monthly instalments. */
export const STEPS_MAX = REPEATS_MAX.quick + 1;

/**
 * Repeats a request until a business rule stops it, such as "at most 12 instalments". Returns the state at that limit,
 * or undefined if no limit was found. (`atEndOfHeadroom` handles the limit of a stock or a balance.)
 * `isSaved` means that an earlier run found a limit here. If the service now accepts every repeat, the result may be a
 * state in which the service should refuse, so that the caller can report the missing check.
 */
export async function atLimitOf(
  explorer: Explorer,
  from: State,
  step: Step,
  isSaved: boolean,
): Promise<State | undefined> {
  const { state, end } = await repeated(explorer, from, step, isSaved ? REPEATS_MAX.saved : STEPS_MAX);
  const resources = explorer.resources.get(step.action)?.sure.map(({ site }) => site) ?? [];
  // No further request could be built. If each request needs a new customer, the test has run out of customers. Treat
  // that as the limit: for example, a bill that is split among these customers accepts one payment from each.
  if (end === "unsent") return step.way === "other" ? state : undefined;
  // Prefer the state in which the object was used up, such as a fully paid loan.
  // A faulty service may accept more payments after that, until some other limit stops them.
  const usedUp = lastUsedUp(state, from, step, resources);
  if (end === "refused") return usedUp ?? state;
  return isSaved ? (usedUp ?? (hasHeadroom(state, from, step, resources) ? undefined : state)) : undefined;
}

/** Lowers a stock or a balance so that only a few requests fit. Returns the state after they have used it up. */
export async function atEndOfHeadroom(explorer: Explorer, from: State, step: Step): Promise<State | undefined> {
  const first = await explorer.take(from, variantOf(step, " with little room"));
  if (first?.outcome !== "books") return undefined;
  const { state, end } = await repeated(explorer, first.to, step, STEPS_MAX);
  const { sure = [] } = explorer.resources.get(step.action) ?? {};
  const isEmpty = ({ to }: Transition): boolean => sure.some((one) => levelAt(to, step.action, one)?.headroom === 0);
  return state.path.slice(from.path.length).find(isEmpty)?.to ?? (end === "unsent" ? undefined : state);
}

export async function repeated(explorer: Explorer, from: State, step: Step, most: number) {
  let state = from;
  const { end } = await untilRefused(most, async () => {
    // One of many requests may fail by chance. A snapshot that saved this as a limit would fail the next run.
    const transition = await explorer.takeSurely(state, step);
    if (transition?.outcome !== "books") return transition ? "refused" : "unsent";
    state = transition.to;
    return "accepted";
  });
  return { state, end };
}

/**
 * Whether more repeats may still reach a limit. They may if a number, such as a debt, is still falling towards 0, or if
 * a number, such as the amount paid, is still rising towards a fixed one, such as the total.
 */
function hasHeadroom(state: State, from: State, { action }: Step, resources: readonly string[]): boolean {
  const before = ownNumbersAt(from, action);
  const now = [...ownNumbersAt(state, action)].filter(([site]) => !resources.includes(site));
  const most = Math.max(...now.map(([site, value]) => (before.get(site) === value ? value : 0)));
  const moves = state.path.at(-1)?.moves.filter(({ site }) => !resources.includes(site));
  const runsDown = moves?.some(({ amount = 0, now: left = -1 }) => amount < 0 && left >= 0);
  return runsDown || now.some(([site, value]) => value > (before.get(site) ?? value) && value < most);
}

export function lastUsedUp({ path }: State, from: State, step: Step, resources: readonly string[]): State | undefined {
  return path.slice(from.path.length).findLast(({ to }) => isUsedUp(to, step, resources))?.to;
}

/**
 * Whether an object is used up, like a fully paid loan.
 * Either a stored sum has reached 0, or the count or total of the payments equals one of the object's numbers.
 */
function isUsedUp(state: State, { action }: Step, resources: readonly string[]): boolean {
  const own = state.path.filter((one) => one.step.action === action && one.outcome === "books");
  const [first, last] = [own[0], own.at(-1)];
  if (!first || !last || first === last) return false;
  const before = ownNumbersAt(first.from, action);
  const fixed = [...ownNumbersAt(state, action)].flatMap(([site, value]) =>
    before.get(site) === value && !resources.includes(site) ? value : [],
  );
  const totals = last.moves.map((move) => totalOf(own, move));
  return (
    last.moves.some(({ site, now }) => now === 0 && !resources.includes(site)) ||
    [own.length, ...totals].some((one) => one > 1 && fixed.includes(one))
  );
}

/** Adds up the amounts that these requests have written to the same column as `move`, and with the same sign. */
export function totalOf(transitions: readonly Transition[], move: Move): number {
  const same = transitions.flatMap(({ moves }) => moves.filter((one) => haveOneDirection(one, move)));
  return rounded(same.reduce((sum, { amount = 0 }) => sum + Math.abs(amount), 0));
}

export function haveOneDirection(one: Move, other: Move): boolean {
  return one.site === other.site && Math.sign(one.amount ?? 0) === Math.sign(other.amount ?? 0);
}
