/**
 * Orders the routes by risk: those with idempotency keys, amounts, and outgoing calls go first, and sign-ins last.
 * The order never changes what a run checks.
 */
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import type { Stretch } from "../../record/find-writers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { isInstallerOrSignIn } from "../journey-route.ts";

const AMOUNT = /amount|cents|price|total|balance|quantity|qty|stock|credit|points/i;
const SIGN_IN = /log-?(in|out)|sign-?_?(in|up|out)|session|register|\/o?auth\b/i;

/** Sorts items by the risk of their routes. Items of one route stay together, in their original order. */
export function mostUrgentFirst<Item>(
  items: readonly Item[],
  stretchOf: (item: Item) => Stretch,
  all: Stretch,
): readonly Item[] {
  const ofRoutes = new Map<string, number>();
  for (const one of items.flatMap(stretchOf).filter(({ changes }) => changes.length > 0))
    ofRoutes.set(one.route, Math.max(ofRoutes.get(one.route) ?? -Infinity, urgencyOf(one, all)));
  const order = [...ofRoutes].sort(([, one], [, other]) => other - one).map(([route]) => route);
  const placeOf = (item: Item): number =>
    Math.min(
      order.length,
      ...stretchOf(item).flatMap(({ route }) => (ofRoutes.has(route) ? order.indexOf(route) : [])),
    );
  return items.toSorted((one, other) => placeOf(one) - placeOf(other));
}

/** Whether the request has a key, an amount, or a call. */
export function hasStake(request: JourneyRequest): boolean {
  return urgencyOf(request, []) > 0;
}

/** Counts what is at stake. It is negative for a sign-in or an installer. */
export function urgencyOf(request: JourneyRequest, all: Stretch): number {
  const { onceBy, changes, route, inSuite } = request;
  if (!onceBy && SIGN_IN.test(route)) return -2;
  const signs = [onceBy !== undefined, changes.some(hasAmount), changes.some(({ kind }) => kind === "call")];
  if (!signs.includes(true)) return !inSuite && isInstallerOrSignIn(request, all) ? -1 : 0;
  return [...signs, changes.some(movesNumber)].filter(Boolean).length;
}

function hasAmount(change: StateChange): boolean {
  const isAmount = (column: string): boolean => AMOUNT.test(column) && Boolean(Number(change.cells[column]));
  return movesNumber(change) || Object.keys(change.cells).some(isAmount);
}

function movesNumber({ was = {} }: StateChange): boolean {
  return Object.values(was).some(isNumeric);
}
