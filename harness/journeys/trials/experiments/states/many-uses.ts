/** Experiments that test whether an object is meant for many bookings. If so, a second booking raises no question. */

import { effectsOf } from "../bounds/step-effects.ts";
import { atLimitOf, totalOf } from "../limits/step-limits.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { Explored } from "./explore.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { isNatural } from "./explorer.ts";
import { fixedNumbersOf, type SecondBooking } from "./second-bookings.ts";
import { TO_LIMIT } from "./steps.ts";

export async function servesManyUses(explored: Explored, found: SecondBooking): Promise<boolean> {
  const { transition, earlier, answer, mayBePrice } = found;
  // Bookings that add up to more than the object's total are wrong, even if the object allows many bookings.
  if (earlier === undefined || answer?.startsWith("once up to")) return false;
  if (isForNewPeriod(transition, earlier) || hasKnownLimit(explored, transition)) return true;
  if (mayBePrice && (await isPrice(explored.explorer, transition, earlier))) return true;
  return answer !== undefined && (await endsAtNumberOfObject(explored, transition));
}

/**
 * Whether the request is for a new period, such as the next month: it changes a deadline of its object, or stores a
 * date that `earlier` did not. Updates of other tables do not count, because paying one bill twice also extends a
 * membership twice.
 */
function isForNewPeriod(transition: Transition, earlier: Transition): boolean {
  const { object, part } = transition.step.action;
  const ownOf = ({ changes }: Transition) =>
    changes.filter(({ kind, place }) => kind !== "update" || place === object?.place || place === part?.place);
  const datesOf = (one: Transition) =>
    ownOf(one).flatMap(({ cells }) => Object.values(cells).filter((cell) => /^<in |^20\d\d-/.test(cell ?? "")));
  const extendsPeriod = ownOf(transition).some(({ times = {}, was = {} }) =>
    Object.keys(times).some((column) => was[column]),
  );
  return extendsPeriod || datesOf(transition).some((date) => !datesOf(earlier).includes(date));
}

/**
 * Whether the search has seen the service stop the repeats, or has measured a stock or a balance of the object itself.
 * A customer's balance does not count, because it says nothing about how often one order may be paid.
 */
function hasKnownLimit({ explorer, search }: Explored, { step: { action } }: Transition): boolean {
  const hasEnd = search.states.some(
    ({ after, state }) =>
      after.at(-1)?.endsWith(TO_LIMIT) && state.path.at(-1)?.step.action === action && isNatural(state),
  );
  return hasEnd || (explorer.resources.get(action)?.sure ?? []).some(({ place }) => place === action.object?.place);
}

/** Whether the booked amount is a unit price: a request with a quantity of 2 instead of 1 books twice as much. */
async function isPrice(explorer: Explorer, { step: { action }, moves }: Transition, earlier: Transition) {
  const { sender } = explorer;
  const ids = [action.object, action.part].flatMap((one) => one?.naming.map(({ use }) => use) ?? []);
  for (const use of recordingOf(sender.route).actionOf(action.request).uses) {
    if (use.slot.kind !== "field" || Number(use.recorded) !== 1 || ids.includes(use)) continue;
    const sent = await sender.send(earlier.from, action, { renews: [], amount: { use, text: "2" } }, "action");
    const twice = sent ? effectsOf(sender.route, action.request, sent.trace.sent).moves : [];
    if (twice.some((one) => moves.some(({ site, amount }) => amount && one.site === site && one.amount === 2 * amount)))
      return true;
  }
  return false;
}

/**
 * Repeats the request more often than the search does. Returns whether the service stops when the count or the sum of
 * the bookings reaches a number stored in the object, such as a loan's number of instalments.
 */
async function endsAtNumberOfObject({ explorer, own }: Explored, { step }: Transition): Promise<boolean> {
  // Always start where the step first books twice in a row, so that all states reuse the requests of one experiment.
  const first = own.find(
    (one) => one.step.name === step.name && one.outcome === "books" && one.to.next.get(step.name)?.outcome === "books",
  );
  const end = first && (await atLimitOf(explorer, first.from, step, true));
  const next = end && (await explorer.take(end, step));
  if (!first || !next || next.outcome === "books" || next.mayLackHeadroom) return false;
  const run = next.from.path.slice(first.from.path.length);
  const isReached = ([, whole]: readonly [string, number]): boolean =>
    whole === run.length || first.moves.some((move) => Math.abs(whole - totalOf(run, move)) < totalOf([first], move));
  return fixedNumbersOf(next, first).some(isReached);
}
