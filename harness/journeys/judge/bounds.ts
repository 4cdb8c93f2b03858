/** Judges the trials that have a bound on their effects, and asks about the breaches that may be intended. */

import { grouped } from "../../core/grouped.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { AskedGap, BoundKind } from "../../model/run/effect-bound.ts";
import { BOUND_NAMES, BOUND_SETTINGS, breachOf, lastingWorkIn } from "../../model/run/effect-bound.ts";
import { breachOfFlows, type FlowEnd } from "../../model/run/flows.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { Anomaly } from "./anomaly.ts";

/** Describes the breach of a trial's bound. Only a success can lose its work, but any request can do too much. */
export function breachIn({ end }: RouteTrial): Anomaly | null {
  const { bound, responses, changes, hasLookedUp, flows } = end;
  if (flows) return findingOfFlows(flows);
  if (bound === undefined) return null;
  const hasFailed = responses.some(({ reading }) => reading !== "success");
  if (hasFailed && !isSurplusKind(bound.kind)) return null;
  // The mock may report the payment as still open, so the service need only ask for it.
  if (bound.kind === "lostWebhook" && hasLookedUp) return null;
  const actual = breachOf(bound, hasFailed ? lastingWorkIn(changes, bound.effects) : changes);
  if (actual === undefined) return null;
  return isSurplusKind(bound.kind)
    ? {
        kind: "extra-effect",
        told: hasFailed ? "success-and-refusal" : "success",
        work: "surplus",
        actual,
        expected: bound.kind === "savedState" ? "no such effect, as in the snapshot" : "one effect",
      }
    : { kind: "missing-effect", told: "success", work: "lacking", actual, expected: "the work of the request" };
}

function findingOfFlows(flows: FlowEnd): Anomaly | null {
  const actual = breachOfFlows(flows);
  const { interleaved, inTurn } = flows.booked;
  const right = interleaved > inTurn ? `${inTurn} of the 2 clients served` : "different values";
  const expected = `${right}, as when one client finishes before the other starts`;
  return actual === undefined ? null : { kind: "extra-effect", told: "success", work: "surplus", actual, expected };
}

export function boundQuestions(groups: readonly RouteGroup[]): readonly Question[] {
  const all = groups.flatMap(({ facts }) =>
    facts.gaps.flatMap(({ asked }: AskedGap): Question | [] => {
      if (asked === undefined) return [];
      const { strict, lenient } = asked.answers ?? BOUND_SETTINGS[asked.kind];
      const setting = asked.answers ? "routes" : asked.kind;
      return {
        name: `${facts.route} with ${BOUND_NAMES[asked.kind]}`,
        harms: [isSurplusKind(asked.kind) ? "twice" : "lost"],
        message: `${facts.route}: ${asked.breach}. Is that a bug?`,
        choices: [
          { when: "if that is a bug, to fail the run", line: answerLine(facts, setting, strict) },
          { when: "if you intend that, to let it pass", line: answerLine(facts, setting, lenient) },
        ],
      };
    }),
  );
  // A route takes one answer. That about a second booking also settles the others.
  const bySetting = grouped(all, ({ choices }) => choices[0]?.line.replace(/: (?!.*: ).*/, ""));
  return [...bySetting.values()].map((same) => same.find(({ harms }) => harms.includes("twice")) ?? same[0]);
}

function isSurplusKind(kind: BoundKind): boolean {
  return ["savedState", "secondUse", "equalEffects"].includes(kind);
}
