/**
 * Selects the trials that count toward a route's verdict, tallies their extra and missing effects, and suggests
 * settings that answer open questions.
 */

import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { WEIGHTS } from "../../model/judging/harm.ts";
import { answerLine } from "../../model/run/answer-line.ts";
import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference, valueInWords } from "../../model/run/state-changes.ts";
import type { Tally } from "../../model/run/tally.ts";
import { choicesFor, lineFor } from "../../model/run/writes.ts";
import type { RouteAnswer } from "../../model/target/route-answer.ts";
import { type Assessment, assess, isWrong, type WeighedDifference } from "./assessment.ts";
import { isSurplus } from "./differences.ts";
import { callRuleLine, fallbackChoices } from "./fallbacks.ts";
import { FORMER_NOTES, OF_WHOLE_ROUTE } from "./policy.ts";
import { doubtAboutCall, moneyIn } from "./roles/calls.ts";
import { strandedStatusAt } from "./roles/stranded-status.ts";

const SWEEP = { when: "if a sweep ends it within a time, such as 60 s", line: "work: { comesBackMs: 60000 }" };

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
    const { isSecondPlay, slowPoll, storedIn } = trial.end;
    const isConfirmed = isSecondPlay && !slowPoll && !storedIn;
    if (!isWrong(assessment) || isConfirmed) return [[trial, assessment] as const];
    const asked = isSecondPlay ? undefined : downgradedToQuestion(group, trial, assessment);
    return asked ? [[trial, asked] as const] : [];
  });
}

/**
 * Downgrades a finding in an old history to a question,
 * if that release tolerated it and so never confirmed it with a rerun.
 */
function downgradedToQuestion(group: RouteGroup, trial: RouteTrial, assessment: Assessment): Assessment | undefined {
  const wasPlayedAgain = group.trials.some(({ words, end }) => end.isSecondPlay && words === trial.words);
  if (group.facts.evidence !== undefined || wasPlayedAgain) return undefined;
  const serious = assessment.differences.filter(({ level }) => level !== "note");
  if (assessment.response?.level === "failure" || !serious.every(({ rule }) => FORMER_NOTES.includes(rule)))
    return undefined;
  return { ...assessment, differences: serious.map((one) => ({ ...one, level: "question" })) };
}

export function routeLineOf({ facts }: RouteGroup, answer: RouteAnswer): string {
  return answerLine(facts, "routes", answer);
}

export function choicesAt(group: RouteGroup, difference: StateDifference, isAfterFault = false): Question["choices"] {
  const { route, dependency } = routeAt(difference.change.place);
  // Drop the path inside a JSON column, so that one setting covers all of its fields.
  const site = [difference.change.place, ...(difference.column?.split("/", 1) ?? [])].join(".");
  if (difference.change.kind !== "call" || !dependency)
    return choicesFor([site], group.rules, difference.side === "missing");
  const choices = [
    { when: "if it is an effect", line: lineFor("count", group.rules, difference.change.place) },
    { when: "if this call is no effect", line: `dependencies.${dependency}.safe: [${JSON.stringify(route)}]` },
  ];
  // Do not offer to mark the route as `allowed`, because that would permit far more than this one call.
  if (doubtAboutCall(group, difference)) return choices;
  const { keylessCalls, faultMay } = group.facts;
  const { place } = difference.change;
  const isTolerated = keylessCalls?.[place] && faultMay[place] === (difference.side === "missing" ? "lose" : "repeat");
  if (isTolerated && difference.side === "missing" && moneyIn(group, difference) !== "moved")
    return [
      ...choices.slice(0, 1),
      { when: "if the request may go on without it", line: callRuleLine(group, place, "optional") },
    ];
  if (isTolerated && keylessCalls[place]?.atMostOnce !== undefined) return choices;
  if (isTolerated || (difference.side === "extra" && faultMay[place] === "repeat" && isAfterFault))
    return [
      { when: "if it must not happen twice", line: `dependencies.${dependency}.atMostOnce: true` },
      { when: "if a fault may repeat it", line: `dependencies.${dependency}.atMostOnce: false` },
    ];
  const other =
    difference.side === "missing"
      ? { when: "if a fault may lose it", line: `dependencies.${dependency}.atMostOnce: true` }
      : { when: "if each request is a new one", line: routeLineOf(group, "allowed") };
  return [...choices, other];
}

/** The extra and missing effects of a trial, by place. */
export function talliesOf(group: RouteGroup, trial: RouteTrial, assessment: Assessment): readonly Tally[] {
  const { response, differences } = assessment;
  const serious = differences.filter(({ level }) => level !== "note");
  const bySite = grouped(serious, ({ difference, level }) => `${level} ${siteOfDifference(difference)}`);
  const ofState = [...bySite.values()].map(([first]) => tallyOf(group, trial, assessment, first));
  const work = response?.level === "failure" ? response.work : "equal";
  const asked = response?.level === "question" ? [replayTally(group, trial, response.field ?? "")] : [];
  return [...ofState, ...asked, { source: "query", site: group.name, ...WEIGHTS[work], isProof: true, isMain: false }];
}

/** Builds the question about a replay whose amount differs from the first response, which could mislead the client. */
function replayTally(group: RouteGroup, { words }: RouteTrial, field: string): Tally {
  const { route, journey, volatile = [] } = group.facts;
  return {
    source: "table",
    site: route,
    ...WEIGHTS.lacking,
    isProof: false,
    isMain: false,
    amounts: {
      what: `${field} in a response`,
      found: "another value",
      expected: "always the same",
      sent: words,
      after: "one request",
    },
    choices: [
      { when: "if a replay must have the first value", line: routeLineOf(group, "once") },
      {
        when: "if the field may change",
        line: `journeys.${journey}.volatile: ${JSON.stringify([...volatile, field])}`,
      },
    ],
  };
}

function tallyOf(group: RouteGroup, trial: RouteTrial, assessment: Assessment, weighed: WeighedDifference): Tally {
  const [{ difference, level, rule, because }, { clean }] = [weighed, assessment];
  const isOfRoute = OF_WHOLE_ROUTE.includes(rule);
  // If the closest baseline sent no request, extra rows after a fault are a partial execution, and not a duplicate.
  const isPart = trial.fault !== undefined && clean.sent.length === 0;
  const stranded = level === "question" ? strandedStatusAt(group, trial, difference) : undefined;
  return {
    source: difference.change.kind === "call" ? "call" : "table",
    site: isOfRoute ? group.facts.route : siteOfDifference(difference),
    ...WEIGHTS[isSurplus(difference) && !isPart ? "surplus" : "lacking"],
    isProof: level === "failure",
    isMain: false,
    amounts: {
      ...(stranded ?? amountsOf(difference, assessment)),
      sent: plainPlaces(wordsOf(trial, assessment)),
      after: clean.words,
    },
    choices: isOfRoute
      ? routeChoices(group, because)
      : rule === "fallback"
        ? fallbackChoices(group, trial)
        : [
            ...choicesAt(group, difference, trial.fault !== undefined),
            ...(stranded && !group.hasWaited ? [SWEEP] : []),
          ],
  };
}

function routeChoices(group: RouteGroup, because: string | undefined): Question["choices"] {
  return [
    { when: "if that must not happen", line: routeLineOf(group, "once") },
    { when: `if ${because}`, line: routeLineOf(group, "untested") },
  ];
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
