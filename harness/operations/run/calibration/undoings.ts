/** Examines a request that failed by design. Finds the calls that must be undone, and the calls that undo them. */
import { grouped } from "../../../core/grouped.ts";
import { type CallPoint, siteOf, type Undoing } from "../../../model/run/outbound.ts";
import { namesInText } from "../../../service/mocks/names.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";

type Test = (call: SeenCall) => boolean;

export interface CallRoles {
  /** A successful operation also makes this call. */
  readonly isUsual: Test;
  /** A preset defines what the call does. */
  readonly isKnown: Test;
  readonly isOptional: Test;
  /** The call is the operation's main call. */
  readonly isMain: Test;
  /** The call is the main call, and has a key or is `required`. */
  readonly mayCharge: Test;
  readonly isLate: Test;
}

const TAKES_MONEY = ["charge", "capture", "transfer"];
const GIVES_BACK = ["refund", "reversal"];

/** Pairs each charge with the call that undoes it, if any. `writes` lists the calls that took effect, in order. */
export function undoingsIn(writes: readonly SeenCall[], roles: CallRoles): readonly Undoing[] {
  const pairs = writes.flatMap((undo, index) => {
    const charge = chargeOf(undo, writes.slice(0, index), roles);
    return charge === undefined ? [] : { charge, undo };
  });
  const pointOf = (call: SeenCall): CallPoint => ({
    dependency: call.dependency,
    route: call.route,
    noun: call.noun ?? "call",
    nth: 1,
    of: 1,
    isAwaited: !roles.isLate(call),
    isNamed: call.guess?.by === "name" || call.guess?.by === "id",
  });
  const at = (call: SeenCall): readonly SeenCall[] => writes.filter((one) => siteOf(one) === siteOf(call));
  // Keep only the first undoing call of a charge. A later call that mentions the charge, such as a note, is not a
  // refund.
  const undone = [...grouped(pairs, ({ charge }) => siteOf(charge)).values()].map(([{ charge, undo }]) => {
    // Two refunds with different amounts may be parts of one refund. A call that names no charge may undo several
    // charges.
    const parts = new Set(at(undo).map(({ made }) => made.amount)).size / at(charge).length;
    const isOfOne = roles.isKnown(undo) || names(undo, charge);
    const perCharge = isOfOne ? Math.max(1, parts) : Math.min(1, at(undo).length / at(charge).length);
    return { charge: pointOf(charge), undo: pointOf(undo), perCharge };
  });
  const isCharge = (call: SeenCall): boolean =>
    roles.isKnown(call)
      ? TAKES_MONEY.includes(call.noun ?? "")
      : roles.mayCharge(call) && (pairs.length === 0 || pairs.some(({ undo }) => call.at < undo.at));
  // Also compare ids, because a capture has the id of its payment and is not a separate charge.
  const isCovered = (call: SeenCall, others: readonly SeenCall[]): boolean =>
    others.some((one) => siteOf(one) === siteOf(call) || (one.made.id !== undefined && one.made.id === call.made.id));
  const paired = pairs.flatMap(({ charge, undo }) => [charge, undo]);
  const open = writes
    .filter((call) => isCharge(call) && !roles.isOptional(call) && !isCovered(call, paired))
    .filter((call, index, all) => !isCovered(call, all.slice(index + 1)));
  return [...undone, ...open.map((charge) => ({ charge: pointOf(charge), perCharge: 1 }))];
}

/** Finds the earlier call that `undo` reverses. */
function chargeOf(undo: SeenCall, earlier: readonly SeenCall[], roles: CallRoles): SeenCall | undefined {
  const others = earlier.filter((one) => one.dependency === undo.dependency && siteOf(one) !== siteOf(undo));
  const { undoes } = undo.made;
  if (undoes !== undefined) return others.findLast(({ made }) => made.id === undoes);
  if (roles.isKnown(undo))
    return GIVES_BACK.includes(undo.noun ?? "")
      ? others.findLast(({ noun }) => TAKES_MONEY.includes(noun ?? ""))
      : undefined;
  if (roles.isUsual(undo) || roles.isOptional(undo)) return undefined;
  return others.find((one) => names(undo, one)) ?? others.find(roles.isMain);
}

/** Whether `call` mentions an id that the other call created. */
function names(call: SeenCall, { made }: SeenCall): boolean {
  return namesInText(made.names ?? "").some((name) => call.names.includes(name));
}
