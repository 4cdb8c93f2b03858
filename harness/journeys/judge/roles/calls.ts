/**
 * Classifies outgoing calls.
 * A call is an effect, unless it looks like a verification or an error report, in which case the user is asked.
 */

import { routeAt } from "../../../model/run/outbound.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateChange, StateDifference } from "../../../model/run/state-changes.ts";
import { isRecorded } from "../../../model/run/unrecorded.ts";
import { isListedIn } from "../differences.ts";
import { writesOfRepeat, writesOnce } from "../right-ends.ts";
import { amountOfCall, hasClearQuantity, likelyAmountOfCall } from "./quantities.ts";

/** Matches a URL path whose last word suggests a read-only check, such as `/verify`. */
const CHECK = /(verify|verification|validate|validation|introspect|assessment|lookup|token|userinfo)s?(\.\w+)?\/?$/i;
const NOTICE = /\/(error|exception|envelope|alert|log|metric|trace|track)s?(\.\w+)?\/?$/i;
const MONEY = /charge|payment|capture|refund|payout|transfer|withdraw/i;
const MESSAGE = /mail|sms|message|notif|receipt|event|hook/i;
const RECIPIENT = /^(body\/)?(.*\/)?(to|recipients?|phone(_?number)?|chat_?id)(\/|$)/i;

/** Returns a reason why an extra outgoing call may be harmless, or undefined if there is none. */
export function doubtAboutCall(group: RouteGroup, difference: StateDifference): string | undefined {
  const { change, side } = difference;
  if (change.kind !== "call" || side !== "extra" || isListedIn(group.rules.count, difference)) return undefined;
  const { route } = routeAt(change.place);
  const hasAmount = amountOfCall(group, change) !== undefined || hasClearQuantity(group, difference);
  const hasRecipient = recipientOf(change) !== "";
  // If the call is all that the request does, it must be the request's real effect.
  const hasOtherWrites = writesOnce(group).some(({ place }) => place !== change.place);
  if (hasOtherWrites && !hasRecipient && CHECK.test(route)) return "the call may be a verification";
  if (MONEY.test(route)) return undefined;
  if (!isUsual(group, change) && (!hasAmount || NOTICE.test(route))) return "the call may only report an error";
  if (!hasOtherWrites || hasRecipient) return undefined;
  if (NOTICE.test(route)) return "the call may only report to a log";
  // A webhook handler may send the whole event back for verification, so an amount in the call does not rule that out.
  const mayBeCheck = !hasAmount || group.facts.onceBy[group.name] === "event";
  const isOfRepeat = writesOfRepeat(group).some((one) => one.change.place === change.place);
  return mayBeCheck && isOfRepeat && group.facts.firstCalls.includes(change.place)
    ? "the call comes before the request reads its data, so it may be a verification"
    : undefined;
}

/**
 * Classifies a call: `moved` if it has an amount and looks like a payment by its path or currency,
 * and `named` if only one of the two holds.
 */
export function moneyIn(group: RouteGroup, difference: StateDifference): "moved" | "named" | undefined {
  const { change } = difference;
  const { route } = routeAt(change.place);
  const hasAmount = likelyAmountOfCall(group, change) !== undefined || hasClearQuantity(group, difference);
  const hasCurrency = Object.keys(change.cells).some((field) => /currency|ccy/i.test(field));
  const isMessage = MESSAGE.test(route) || NOTICE.test(route);
  const isPayment = !isMessage && (MONEY.test(route) || /debit|disburse|\/pay$/i.test(route) || hasCurrency);
  return hasAmount && isPayment ? "moved" : hasAmount || isPayment ? "named" : undefined;
}

/** Whether a call is a payment. A route such as `POST /*` hides its path, so an amount without a recipient counts there. */
export function isPayment(group: RouteGroup, difference: StateDifference): boolean {
  const { change } = difference;
  const isUnnamed =
    /^\S+ \/?\*$/.test(routeAt(change.place).route) && !MESSAGE.test(change.place) && recipientOf(change) === "";
  return (
    change.kind === "call" &&
    (moneyIn(group, difference) === "moved" || (isUnnamed && amountOfCall(group, change) !== undefined))
  );
}

/**
 * Whether a call may be a payment under any name: it has an amount and is no message, and the owner has not made it
 * `optional`.
 */
export function mayBePayment(group: RouteGroup, { change }: StateDifference): boolean {
  const { evidence, callRules } = group.facts;
  if (change.kind !== "call" || !isRecorded(group.facts, "messages")) return false;
  const isCleared = [...evidence.messages, ...callRules.optional].includes(change.place);
  return !isCleared && likelyAmountOfCall(group, change) !== undefined;
}

/** Whether a successful baseline makes the same call to the same recipient. */
function isUsual({ trials }: RouteGroup, call: StateChange): boolean {
  return trials
    .filter(({ kind, sent }) => kind === "clean" && new Set(sent).size === sent.length)
    .filter(({ end }) => end.responses.every(({ reading }) => reading === "success"))
    .some(({ end }) => end.changes.some((one) => one.place === call.place && recipientOf(one) === recipientOf(call)));
}

function recipientOf({ cells }: StateChange): string {
  return Object.entries(cells)
    .flatMap(([field, value]) => (RECIPIENT.test(field) ? (value ?? []) : []))
    .join();
}
