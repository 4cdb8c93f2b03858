/** Names the harm of each counted trial, and asks about the differences that may be harm. */

import { grouped } from "../../core/grouped.ts";
import { onceFor } from "../../core/once-for.ts";
import { harmsOf, type Told, WEIGHTS } from "../../model/judging/harm.ts";
import type { Question } from "../../model/run/footprint.ts";
import { routeAt } from "../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { siteOfDifference } from "../../model/run/state-changes.ts";
import { lineFor } from "../../model/run/writes.ts";
import type { Harm } from "../../model/target/harm.ts";
import type { Assessment, WeighedDifference } from "./assessment.ts";
import { mayUndoPayment } from "./client/refused-work.ts";
import { amountsOf, choicesAt, countedTrials, routeLineOf } from "./counted-trials.ts";
import { isSurplus } from "./differences.ts";
import { fallbackChoices } from "./fallbacks.ts";
import { OF_WHOLE_ROUTE } from "./policy.ts";
import { duringBaseline, duringTrial } from "./question-words.ts";
import { skippedNumberIn } from "./roles/skipped-number.ts";
import { mayBeEndedTry, strandedStatusAt } from "./roles/stranded-status.ts";

export interface WeighedTrial {
  readonly group: RouteGroup;
  readonly trial: RouteTrial;
  readonly assessment: Assessment;
  /** What the trial's client believes at the end. */
  readonly told: Told;
  /** The worst harm, if the trial has failed. */
  readonly harm: Harm | undefined;
  readonly wrong: readonly WrongSite[];
  /** The harm at each wrong site: in `proved` if the trial has failed, and otherwise in `doubts`, as questions. */
  readonly proved: readonly (WrongSite & { readonly harm: Harm })[];
  readonly doubts: WeighedTrial["proved"];
}

/** A table, column, call, or route at which a trial differs. Without `isProof`, it only raises a question. */
interface WrongSite extends Pick<Question, "message" | "choices"> {
  readonly site: string;
  readonly work: keyof typeof WEIGHTS;
  readonly isProof: boolean;
}

const SWEEP = { when: "if a sweep ends it in time (60 s is an example)", line: "work: { comesBackMs: 60000 }" };

export const weighedTrials = onceFor((group: RouteGroup): readonly WeighedTrial[] =>
  countedTrials(group).map(([trial, assessment]) => {
    const { response, differences } = assessment;
    const { told, work } = response?.level === "failure" ? response : ({ told: "success", work: "equal" } as const);
    const serious = differences.filter(({ level }) => level !== "note");
    const bySite = grouped(serious, ({ difference, level }) => `${level} ${siteOfDifference(difference)}`);
    const wrong = [
      ...[...bySite.values()].map(([first]) => wrongState(group, trial, assessment, first)),
      ...(response?.level === "question" ? [wrongReplay(group, trial, response.field ?? "")] : []),
    ];
    const harm = worstHarm(told, [...wrong.flatMap((one) => (one.isProof ? one.work : [])), work]);
    const harms = wrong.flatMap((one) => {
      const own = one.isProof === (harm !== undefined) && worstHarm(told, [one.work]);
      return own ? { ...one, harm: own } : [];
    });
    return { group, trial, assessment, told, harm, wrong, proved: harm ? harms : [], doubts: harm ? [] : harms };
  }),
);

/** Returns the worst harm of a trial. The baseline's effects count as one execution, which is the most allowed. */
function worstHarm(told: Told, works: readonly WrongSite["work"][]): Harm | undefined {
  const tallies = works.map((work) => ({ ...WEIGHTS[work], isProof: true }));
  return harmsOf({ told, must: Number(told !== "refusal-after-failure"), may: 1, accepted: 0, tallies })[0];
}

/** Builds the question about a replay whose amount differs from the first response, which could mislead the client. */
function wrongReplay(group: RouteGroup, trial: RouteTrial, field: string): WrongSite {
  const { route, journey, volatile = [] } = group.facts;
  const line = `journeys.${journey}.volatile: ${JSON.stringify([...volatile, field])}`;
  return {
    site: route,
    work: "lacking",
    isProof: false,
    message: `${duringTrial(trial)}, ${field} in a response has another value than after one request. May it change?`,
    choices: [
      { when: "if a replay must have the first value", line: routeLineOf(group, "once") },
      { when: "if the field may change", line },
    ],
  };
}

function wrongState(
  group: RouteGroup,
  trial: RouteTrial,
  assessment: Assessment,
  weighed: WeighedDifference,
): WrongSite {
  const [{ difference, level, rule, because }, { clean }] = [weighed, assessment];
  const isOfRoute = OF_WHOLE_ROUTE.includes(rule);
  // If the closest baseline sent no request, extra rows after a fault are a partial execution, and not a duplicate.
  const isPart = trial.fault !== undefined && clean.sent.length === 0;
  const stranded = level === "question" ? strandedStatusAt(group, trial, difference) : undefined;
  const { what, found, expected } = stranded ?? amountsOf(difference, assessment);
  const differences = assessment.differences.map((one) => one.difference);
  const counter = rule === "skipped-number" ? skippedNumberIn({ group, trial, difference, differences }) : undefined;
  const ofPlace = [
    ...choicesAt(group, difference, trial.fault !== undefined),
    ...(stranded && !group.hasWaited ? [SWEEP] : []),
  ];
  const choices = (): Question["choices"] => {
    if (isOfRoute) return routeChoices(group, because);
    if (counter) return counterChoices(group, counter);
    if (mayUndoPayment(group, trial, difference)) return undoChoices(difference.change.place);
    if (stranded && rule === "may-be-record" && mayBeEndedTry({ group, trial, difference }))
      return [
        ...ofPlace.slice(0, 1),
        failedStateChoice(group, `${stranded.what}=${stranded.value}`),
        ...ofPlace.slice(1),
      ];
    if (rule === "fallback") return fallbackChoices(group, trial);
    return ofPlace;
  };
  const { responses, beforeRepeat, changes } = trial.end;
  const isRetried =
    (beforeRepeat !== undefined && assessment.changes === changes) ||
    responses.filter(({ member }) => member === trial.fault?.member).length > 1;
  return {
    site: isOfRoute ? group.facts.route : (counter?.[0] ?? siteOfDifference(difference)),
    work: isSurplus(difference) && !isPart ? "surplus" : "lacking",
    isProof: level === "failure",
    message: `${duringTrial(trial, isRetried)}, ${what} is ${found}. ${duringBaseline(trial, clean)}, it is ${expected}. Is that a bug?`,
    choices: choices(),
  };
}

function failedStateChoice({ facts: { failedStates = [] } }: RouteGroup, state: string) {
  const line = `tables.failedStates: ${JSON.stringify([...failedStates, state])}`;
  return { when: "if that status marks a failed attempt", line };
}

function undoChoices(place: string): Question["choices"] {
  const { dependency, route } = routeAt(place);
  return [
    { when: "if that call undoes the payment", line: `dependencies.${dependency}.undoes: [${JSON.stringify(route)}]` },
    { when: "if the payment stays", line: `dependencies.${dependency}.undoes: []` },
  ];
}

function counterChoices({ rules }: RouteGroup, sites: readonly string[]): Question["choices"] {
  return [
    { when: "if it must count each row once", line: lineFor("count", rules, ...sites) },
    { when: "if it may skip a number", line: lineFor("ignore", rules, ...sites) },
  ];
}

function routeChoices(group: RouteGroup, because: string | undefined): Question["choices"] {
  return [
    { when: "if that is a bug, to fail the run", line: routeLineOf(group, "once") },
    { when: `to leave the route out, if ${because}`, line: routeLineOf(group, "untested") },
  ];
}
