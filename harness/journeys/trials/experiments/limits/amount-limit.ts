/**
 * Finds the stored number that limits the amount of an action: the service accepts that amount, and refuses one cent more.
 * The search then sends shares of that number, so that other prices or amounts in the test change none of its results.
 */

import type { Use } from "../../../../actions/recorded-actions.ts";
import { grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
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
  /** The stored amount for an amount of 1 in the request. */
  readonly scale: number;
  readonly recorded: number;
  /** The column of the limit, such as `orders.total`. */
  readonly site: string | undefined;
  /** Whether the service accepts a part of the limit. */
  readonly isDivisible: boolean;
  /** More than each number of the object. */
  readonly huge: number;
  /** The largest amount that the service was seen to accept. */
  readonly largest: number;
}

/** A request may send a price whose cents are stored. */
const SCALES = [1, 100];
/** Limits a quantity that may insert one row for each unit. */
const UNITS_MAX = 200;
/** Larger sums could overflow a 32-bit column. */
const AMOUNT_MAX = 500_000_000;
/** The amounts of so many earlier requests are tried as a limit, because a balance may be only a sum of rows. */
const EARLIER_MAX = 20;
/** The part of its limit that a plain step sends. */
export const SHARE = 1 / 4;

/** `savedSite` is the limit that the snapshot names. It stays in use if the service no longer checks it. */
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
    // A service may cut the amount down to its limit.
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

/** Spells a stored amount as the request does, with at least its smallest unit. */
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

/** The largest field that the request books. An event only reports an amount, so the service cannot refuse it. */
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
