/** Judges the trials that have a bound on their effects, and asks about the breaches that may be intended. */

import { grouped } from "../../core/grouped.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { AskedGap, BoundKind, EffectBound } from "../../model/run/effect-bound.ts";
import { BOUND_KINDS, breachOf } from "../../model/run/effect-bound.ts";
import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import type { Finding } from "./finding.ts";

/** Describes the breach of a trial's bound. Only a success can lose its work, but any request can do too much. */
export function breachIn({ end: { bound, responses, changes, hasLookedUp } }: RouteTrial): Finding | null {
  if (bound === undefined) return null;
  const hasFailed = responses.some(({ reading }) => reading !== "success");
  if (hasFailed && !isSurplusKind(bound.kind)) return null;
  // The mock may report the payment as still open, so the service need only ask for it.
  if (bound.kind === "lostWebhook" && hasLookedUp) return null;
  const actual = breachOf(bound, hasFailed ? lastingWorkIn(changes, bound) : changes);
  if (actual === undefined) return null;
  return isSurplusKind(bound.kind)
    ? {
        kind: "extra-effect",
        told: hasFailed ? "success-and-refusal" : "success",
        work: "surplus",
        actual,
        expected: "one effect",
      }
    : { kind: "missing-effect", told: "success", work: "lacking", actual, expected: "the work of the request" };
}

/** The work of a request without a success. A new row may only record the attempt, and another call to a provider may undo the first. */
function lastingWorkIn(changes: readonly StateChange[], { effects }: EffectBound): readonly StateChange[] {
  const undoneAt = changes
    .filter(({ kind, place }) => kind === "call" && effects.every((effect) => effect.place !== place))
    .map(({ place }) => routeAt(place).dependency);
  return changes.filter(({ kind, place }) => kind !== "insert" && !undoneAt.includes(routeAt(place).dependency));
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

function isSurplusKind(kind: BoundKind): boolean {
  return BOUND_KINDS[kind].strict === "once";
}
