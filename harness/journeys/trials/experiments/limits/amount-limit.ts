/**
 * Finds the stored number that limits a request's amount, as an order's total limits a refund. The service accepts
 * exactly that amount, and refuses one cent more. The search of states then sends fractions of that number, so its
 * results do not depend on the prices in the test.
 */

import { grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isSealed } from "../../../record/identity/signers.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { Wish } from "../states/new-operation.ts";
import type { ObjectKind, Sample } from "../states/object-kinds.ts";
import { numbersAt, recordedPosition } from "../states/position.ts";
import type { Sender } from "../states/sender.ts";
import { subjectsOf } from "../states/subjects.ts";
import { edgeOf } from "./edge.ts";

export interface AmountLimit {
  readonly use: Use;
  /** The factor from the amount in the request to the stored amount: 100 if the service stores cents, or else 1. */
  readonly scale: number;
  readonly recorded: number;
  /** The column of the limit, such as `orders.total`. */
  readonly site: string | undefined;
  /** Whether the service accepts a part of the limit. */
  readonly isDivisible: boolean;
  /** An amount well above each stored number of the object, such as an order's total. */
  readonly huge: number;
  /** The largest amount that the service was seen to accept. */
  readonly largest: number;
}

/** The factors from a sent amount to a stored one. A request may send 12.50, which the service stores as 1250 cents. */
const SCALES = [1, 100];
/** The largest quantity to send if the service may insert one row for each unit, such as one for each ticket. */
const UNITS_MAX = 200;
/** The largest amount to try. Sums of larger amounts could overflow a 32-bit column. */
const AMOUNT_MAX = 500_000_000;
/**
 * The amounts of this many earlier requests are also tried as the maximum amount of a request.
 * For example, a deposit of 80 limits a withdrawal to 80, even if no column stores that balance.
 */
const EARLIER_MAX = 20;
/** The fraction of the maximum amount that a request normally sends, such as a refund of 25 for an order of 100. */
export const SHARE = 1 / 4;

/**
 * Finds the column that limits a request's amount, as `orders.total` limits a refund. If the snapshot file names such a
 * column (`savedSite`), it is used even if the service no longer checks it, so that the missing check is noticed.
 */
export async function amountLimitOf(
  sender: Sender,
  kind: ObjectKind,
  action: Sample,
  savedSite: string | undefined,
  from = recordedPosition(kind, action),
): Promise<AmountLimit | undefined> {
  const field = amountFieldOf(sender.route, action);
  if (field === undefined) return undefined;
  const { recorded } = field;
  const numbers = numbersAt(sender.route, from, action);
  const accepts = async (amount: number): Promise<boolean> => {
    const sent = await sender.send(from, action, { renews: [], amount: amountIn(field, amount) }, "action");
    const { moves = [] } = sent?.isSuccess ? effectsOf(sender.route, action.request, sent.trace.sent) : {};
    // Check that the full amount was stored, because a service may reduce it to the limit and still report success.
    return moves.some((one) => Math.abs(Math.abs(one.amount ?? 0) - amount) < unitOf(field));
  };
  const inserts = grouped(
    action.request.changes.filter((one) => one.kind === "insert"),
    ({ place }) => place,
  );
  const most = [...inserts.values()].some(({ length }) => length >= recorded) ? UNITS_MAX : AMOUNT_MAX;
  const earlier = recordingOf(sender.route)
    .before(action.request)
    .filter(({ changes }) => changes.length > 0)
    .slice(-EARLIER_MAX);
  const booked = earlier.flatMap((one) => effectsOf(sender.route, one).moves.map(({ amount = 0 }) => Math.abs(amount)));
  const values = [...new Set([recorded, ...numbers.values(), ...booked])]
    .filter((value) => value === recorded || (value > recorded && value < most))
    .sort((one, other) => one - other);
  const huge = 3 * (values.at(-1) ?? recorded);
  const amounts = [...values, huge];
  const scale = { reach: values.length, marks: [[...values.keys()]] };
  const { accepted } = await edgeOf(scale, async (at) => ((await accepts(amounts[at] ?? huge)) ? "both" : "none"));
  const largest = amounts[accepted] ?? recorded;
  const equal = [...numbers.keys()].filter((site) => numbers.get(site) === largest);
  const exact = equal.length > 0 && !(await accepts(largest + unitOf(field))) ? equal : [];
  const site = savedSite !== undefined && numbers.has(savedSite) ? savedSite : exact[0];
  const isDivisible = site !== undefined && (await accepts(SHARE * (numbers.get(site) ?? 0)));
  return { ...field, site, isDivisible, huge, largest };
}

/** Converts a stored amount to the request's format, such as 1250 cents to "12.50". The result is never 0. */
export function amountIn(field: Pick<AmountLimit, "use" | "scale">, amount: number): Wish["amount"] {
  const { use, scale } = field;
  const text = (Math.max(amount, unitOf(field)) / scale).toFixed(decimalsOf(field));
  return { use, text: use.recorded.startsWith("-") ? `-${text}` : text };
}

export function unitOf(field: Pick<AmountLimit, "use" | "scale">): number {
  return field.scale / 10 ** decimalsOf(field);
}

function decimalsOf({ use, scale }: Pick<AmountLimit, "use" | "scale">): number {
  const { length } = use.recorded.split(".")[1] ?? "";
  return length > 0 || scale > 1 ? Math.max(length, 2) : 0;
}

/**
 * Finds the field that holds the request's amount: the largest value by which the request changes a stored number.
 * Returns undefined for an event, such as a webhook, because the service cannot refuse an amount that is only reported.
 */
export function amountFieldOf(route: JourneyRoute, { request }: Sample) {
  if (request.onceBy === "event" || isSealed(request)) return undefined;
  const booked = effectsOf(route, request).moves.map(({ amount = 0 }) => Math.abs(amount));
  const ids = subjectsOf(route, request).flatMap(({ naming }) => naming.map(({ use }) => use));
  return recordingOf(route)
    .actionOf(request)
    .uses.filter(
      (use) => ["field", "query"].includes(use.slot.kind) && use.recorded !== request.key && !ids.includes(use),
    )
    .flatMap((use) =>
      SCALES.map((scale) => ({ use, scale, recorded: rounded(Math.abs(Number(use.recorded)) * scale) })),
    )
    .filter(({ use, recorded }) => isNumeric(use.recorded) && recorded > 0 && booked.includes(recorded))
    .sort((one, other) => one.scale - other.scale || other.recorded - one.recorded)[0];
}
