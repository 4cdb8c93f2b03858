/** Selects the trials that count toward a route's verdict, and suggests settings that answer open questions. */

import { onceFor } from "../../core/once-for.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference, valueInWords } from "../../model/run/state-changes.ts";
import { choicesFor, lineFor } from "../../model/run/writes.ts";
import type { RouteAnswer } from "../../model/target/route-answer.ts";
import { type Assessment, assess, isWrong } from "./assessment.ts";
import { callRuleLine } from "./fallbacks.ts";
import { mayBeBookkeeping } from "./policy.ts";
import { doubtAboutCall, moneyIn } from "./roles/calls.ts";

/** Judges every trial of a route except the baselines, and caches the results. */
export const assessmentsOf = onceFor((group: RouteGroup): ReadonlyMap<RouteTrial, Assessment> => {
  const entries = group.trials.flatMap((trial) => {
    const assessment = trial.kind === "clean" ? undefined : assess(group, trial);
    return assessment ? [[trial, assessment] as const] : [];
  });
  return new Map(entries);
});

/**
 * Lists the trials that count toward the verdict.
 * A failure counts only if a rerun confirms it, and no slow background job may still repair it.
 */
export function countedTrials(group: RouteGroup): readonly (readonly [RouteTrial, Assessment])[] {
  return [...assessmentsOf(group)].flatMap(([trial, assessment]) => {
    const { isSecondPlay, slowPoll, storedIn, lacksConfirmation } = trial.end;
    const isConfirmed = isSecondPlay && !slowPoll && !storedIn;
    if (!isWrong(assessment) || isConfirmed) return [[trial, assessment] as const];
    const asked = lacksConfirmation ? downgradedToQuestion(assessment) : undefined;
    return asked ? [[trial, asked] as const] : [];
  });
}

/** Turns the finding of an unconfirmed trial into a question, if it has only differences that may be bookkeeping. */
function downgradedToQuestion(assessment: Assessment): Assessment | undefined {
  const serious = assessment.differences.filter(({ level }) => level !== "note");
  if (assessment.response?.level === "failure" || !serious.every(mayBeBookkeeping)) return undefined;
  return { ...assessment, differences: serious.map((one) => ({ ...one, level: "question" })) };
}

export function routeLineOf({ facts }: RouteGroup, answer: RouteAnswer): string {
  return answerLine(facts, "routes", answer);
}

export function choicesAt(group: RouteGroup, difference: StateDifference, isAfterFault = false): Question["choices"] {
  const { route, dependency } = routeAt(difference.change.place);
  if (difference.change.kind !== "call" || !dependency)
    return choicesFor([siteOfDifference(difference)], group.rules, difference.side === "missing");
  const choices = [
    { when: "if it matters, to fail the run", line: lineFor("count", group.rules, difference.change.place) },
    {
      when: "if the call changes nothing, to ignore it",
      line: `dependencies.${dependency}.safe: [${JSON.stringify(route)}]`,
    },
  ];
  // Do not offer to mark the route as `allowed`, because that would permit far more than this one call.
  if (doubtAboutCall(group, difference)) return choices;
  const { keylessCalls, faultMay } = group.facts;
  const { place } = difference.change;
  const isTolerated = keylessCalls[place] && faultMay[place] === (difference.side === "missing" ? "lose" : "repeat");
  if (isTolerated && difference.side === "missing" && moneyIn(group, difference) !== "moved")
    return [
      ...choices.slice(0, 1),
      { when: "if the request may go on without it", line: callRuleLine(group, place, "optional") },
    ];
  if (isTolerated && keylessCalls[place]?.atMostOnce !== undefined) return choices;
  const isGuessed = keylessCalls[place]?.isGuessed;
  const mayRepeat = faultMay[place] === "repeat" || isGuessed;
  if (isTolerated || (difference.side === "extra" && mayRepeat && isAfterFault))
    return [
      { when: "if it must not happen twice", line: `dependencies.${dependency}.atMostOnce: true` },
      { when: "if a fault may repeat it", line: `dependencies.${dependency}.atMostOnce: false` },
      ...(isGuessed ? choices.slice(1) : []),
    ];
  const other =
    difference.side === "missing"
      ? { when: "if a fault may lose it", line: `dependencies.${dependency}.atMostOnce: true` }
      : { when: "if each request is a new one", line: routeLineOf(group, "allowed") };
  return [...choices, other];
}

/** Describes the trial, and appends "then a repeat" if its final retry caused the harm. */
export function wordsOf({ words, end }: RouteTrial, { changes }: Assessment): string {
  return end.beforeRepeat !== undefined && changes === end.changes ? `${words}, then a repeat` : words;
}

export function amountsOf(difference: StateDifference, { changes, clean }: Assessment) {
  if (difference.side === "other") {
    const { actual, expected } = difference;
    return { what: siteOfDifference(difference), found: valueInWords(actual), expected: valueInWords(expected) };
  }
  const { kind, place } = difference.change;
  const things = kind === "call" ? "calls to" : kind === "delete" ? "deleted rows in" : "new rows in";
  const countIn = (all: typeof changes): string =>
    String(all.filter((one) => one.place === place && one.kind === kind).length);
  return {
    what: plainPlaces(`the number of ${things} ${place}`),
    found: countIn(changes),
    expected: countIn(clean.end.changes),
  };
}
