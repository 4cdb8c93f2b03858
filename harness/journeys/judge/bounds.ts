/** Judges the trials that have a bound on their effects, and asks about the breaches that may be intended. */

import { grouped } from "../../core/grouped.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { AskedGap, BoundKind, EffectPattern } from "../../model/run/effect-bound.ts";
import { BOUND_KINDS, breachOf } from "../../model/run/effect-bound.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange, StateDifference } from "../../model/run/state-changes.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import { isListedIn } from "./differences.ts";
import type { Finding } from "./finding.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { isNamedAsAmount } from "./roles/names.ts";
import { amountOfCall, movesAmount, quantitiesIn } from "./roles/quantities.ts";
import { amountIn, byHarm } from "./roles/rank.ts";
import { isRecord } from "./roles/roles.ts";

/** Describes the breach of a trial's bound. A refused request breaks none, because its client hears of the refusal. */
export function breachIn({ end: { bound, responses, changes, hasLookedUp } }: RouteTrial): Finding | null {
  if (bound === undefined || responses[0]?.reading !== "success") return null;
  // The mock may report the payment as still open, so the service need only ask for it.
  if (bound.kind === "lostWebhook" && hasLookedUp) return null;
  const actual = breachOf(bound, changes);
  if (actual === undefined) return null;
  return isSurplusKind(bound.kind)
    ? { kind: "extra-effect", told: "success", work: "surplus", actual, expected: "one effect" }
    : { kind: "missing-effect", told: "success", work: "lacking", actual, expected: "the work of the request" };
}

export function boundQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const all = groups.flatMap(({ facts }) =>
    (facts.gaps ?? []).flatMap(({ asked }: AskedGap): Question | [] => {
      if (asked === undefined) return [];
      const { name, strict, lenient } = BOUND_KINDS[asked.kind];
      return {
        name: `${facts.route} with ${name}`,
        harms: [isSurplusKind(asked.kind) ? "twice" : "lost"],
        message: `${facts.route}: ${asked.breach}`,
        choices: [
          { when: "if that is wrong", line: answerLine(facts, asked.kind, strict) },
          { when: "if you intend that", line: answerLine(facts, asked.kind, lenient) },
        ],
      };
    }),
  );
  return [...grouped(all, ({ choices }) => String(choices[0]?.line)).values()].map(([first]) => first);
}

export function bookingsIn(group: RouteGroup, changes: readonly StateChange[]): readonly EffectPattern[] {
  const isBooking = (one: StateDifference): boolean => {
    if (isListedIn(group.rules.ignore, one) || isRecord(group, one)) return false;
    if (one.change.kind === "call") return !doubtAboutCall(group, one);
    return movesAmount(group, one) && (one.side === "other" || amountIn(group, one) !== undefined);
  };
  const bookings = differencesBetween(changes, [], group.facts.varying).filter(isBooking);
  return byHarm(group, bookings).map(({ change, column }) => {
    const { place, kind, cells } = change;
    if (column !== undefined) return { place, column };
    // A second order without the discount of the first one is another booking. A running balance always differs.
    const amounts =
      kind === "call" ? [amountOfCall(change) ?? []].flat() : quantitiesIn(group, change).filter(isNamedAsAmount);
    const own = amounts.filter((name) => !/balance/i.test(name));
    return { place, cells: Object.fromEntries(own.map((name) => [name, cells[name] ?? null])) };
  });
}

function isSurplusKind(kind: BoundKind): boolean {
  return BOUND_KINDS[kind].strict === "once";
}
