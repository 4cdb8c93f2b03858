/**
 * While the owner has not answered `once` or `allowed`, a trial fails only if it is wrong under each answer.
 *
 * Take a refund without a key, whose duplicate joins the pending refund. Two successes for one refund are wrong if each
 * request is a new one, and right if a retry must not run again. So the run asks, and does not fail.
 */

import { onceFor } from "../../core/once-for.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { isPayment } from "./roles/calls.ts";
import { isCounted } from "./roles/roles.ts";
import { effectsOfRepeat, unansweredRepeat } from "./unanswered-repeat.ts";

/**
 * The route as it would be with the answer `once`. Undefined if that answer cannot excuse the trial.
 * An unanswered route is otherwise judged as with `allowed`.
 */
export function answeredOnce(group: RouteGroup, { sent, end }: RouteTrial): RouteGroup | undefined {
  const hasRepeat = new Set(sent).size < sent.length;
  return hasRepeat && !end.expects && !end.bound ? withAnswer(group) : undefined;
}

export const SECOND_CALL = {
  level: "note",
  rule: "open-repeat",
  because: "a plain repeat makes that call too, and the route has no answer",
} as const;

/**
 * Whether all differences in `wrong` are extra outgoing calls that a plain repeat of the request makes too, such as a
 * second mail. Returns false for an extra payment, and for a call that `tables.count` in the target file names.
 */
export function areCallsOfRepeats(group: RouteGroup, { sent }: RouteTrial, wrong: readonly StateDifference[]): boolean {
  const repeats = sent.filter((member) => member === group.name).length - 1;
  return wrong.every((one) => {
    const countIn = (all: readonly StateDifference[]): number =>
      all.filter(({ side, change }) => side === "extra" && change.place === one.change.place).length;
    const isPlainCall = one.change.kind === "call" && !isPayment(group, one) && !isCounted(group, one);
    return isPlainCall && one.side === "extra" && countIn(wrong) <= repeats * countIn(effectsOfRepeat(group));
  });
}

const withAnswer = onceFor((group: RouteGroup): RouteGroup | undefined => {
  const { name, facts } = group;
  if (facts.wasSafe || unansweredRepeat(group) === undefined) return undefined;
  // Only rows and calls show how often the work ran. A number that two requests have moved once is a lost update,
  // which also hits two different requests, whatever the answer is.
  if (effectsOfRepeat(group).every(({ side }) => side !== "extra")) return undefined;
  const own = [name, ...group.members.filter((member) => facts.requests[member]?.route === facts.route)];
  const onceBy = { ...Object.fromEntries(own.map((member) => [member, "owner"] as const)), ...facts.onceBy };
  return { ...group, facts: { ...facts, answer: "once", onceBy } };
});
