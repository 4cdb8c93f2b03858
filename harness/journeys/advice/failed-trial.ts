/** Extracts from the history what a failed trial did, and what went wrong. */

import { extended } from "../../model/run/extended.ts";
import { isGenerated } from "../../model/run/generated-plan.ts";
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { factsInName, type KeyUse, keyUseIn } from "../../model/run/key-use.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { TrialKind } from "../../model/run/related.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { placeOfRule, RESPONSE } from "../../model/run/wrong-place.ts";
import type { Trigger } from "../../report/failures/trigger.ts";
import type { FailedRoute } from "../../report/reported-route.ts";
import { routeLineOf, wordsOf } from "../judge/counted-trials.ts";
import type { TrialViolation } from "../judge/judge-trials.ts";
import { factsOfFailure, regressionIn } from "../judge/route-violation.ts";
import { damageOfTrial } from "./outcome.ts";
import { withOwnStatements } from "./own-statements.ts";
import { wrongTrialOf } from "./reported-trials.ts";
import { harmsOf, problemOf } from "./route-problem.ts";
import { baselineInWords, triggerInWords } from "./trial-words.ts";

export interface FailedTrial {
  readonly group: RouteGroup;
  readonly trial: ConfirmedTrial;
  readonly violation: Violation;
  readonly keyUse: KeyUse | undefined;
  /** The differences from the baseline that fail the trial, the most harmful first. */
  readonly wrong: readonly StateDifference[];
  readonly route: FailedRoute;
  readonly trigger: Trigger;
  /** The history, reduced to the requests, faults, and trace of this trial. */
  readonly history: History;
}

const DISTURBANCES: Partial<Record<TrialKind, FailedRoute["disturbance"]>> = {
  repeat: "repeat",
  order: "order",
  early: "order",
  fault: "fault",
  variation: "other-request",
};

export function failedTrialOf(history: History, violation: TrialViolation): FailedTrial {
  const { group, assessment } = violation.failed;
  const trial: ConfirmedTrial = violation.failed.trial;
  const attempts = history.attempts.filter(({ attempt }) => attempt.reference === trial.reference);
  const { wrong, kept, state, got, details } = factsOfFailure(group, trial, assessment);
  const bounded = trial.end.bound?.effects.map(({ place }) => place) ?? [];
  const places = assessment.response?.ownerRules?.map(placeOfRule) ?? [
    ...new Set([...wrong.map(({ change }) => change.place), ...kept, ...bounded]),
  ];
  const { route: name, alias } = group.facts;
  const sent = trial.sent.map((member) => group.facts.requests[member] ?? factsInName(member));
  const partners = [...new Set(sent.map(({ route }) => route))].filter(
    (other) => other !== name && !trial.plan?.flow && !trial.plan?.cleanup,
  );
  const keyUse = keyUseIn(group, trial);
  const outcome = { group, trial, assessment, kind: violation.kind, worst: wrong[0], partner: partners[0], keyUse };
  const words = wordsOf(trial, assessment);
  const regression = regressionIn(group, trial);
  const identity = wrongTrialOf(group, trial, assessment);
  const route: FailedRoute = {
    name,
    ...(alias !== undefined && { alias }),
    partners,
    disturbance: (!trial.plan?.flow && DISTURBANCES[trial.kind]) || "race",
    ...(identity && { identity }),
    places: places.length > 0 ? places : [RESPONSE],
    ...(wrong[0]?.change.kind === "insert" && wrong[0].side !== "other" && { isOfNewRows: true }),
    ...(wrong[0]?.column !== undefined && { column: wrong[0].column }),
    damage: damageOfTrial(outcome),
    ...(regression.length > 0 && { regression: { line: routeLineOf(group, "allowed") } }),
    ...(trial.end.bound?.kind === "savedState" && { regression: {} }),
    problem: `${regression.length > 0 ? "was safe, now runs again: " : ""}${problemOf(outcome)}`,
    trial: words,
    trigger: `${group.facts.dueAfter ? `${group.facts.dueAfter}: ` : ""}${triggerInWords(outcome)}${words.slice(trial.words.length)}`,
    got,
    expected: state ? `${state.expected}, ${baselineInWords(outcome)}` : violation.expected,
    details: [...regression, ...(trial.end.bound?.advice ? [trial.end.bound.advice] : []), ...details],
    harms: harmsOf(outcome, wrong),
  };
  const operations = new Set<unknown>(attempts.map(({ attempt }) => attempt.operation));
  const faults = history.faults
    .filter(({ operation }) => operations.has(operation))
    .slice(0, isGenerated(trial.plan) ? undefined : 1);
  const trace = trial.trace && withOwnStatements(trial.trace, attempts);
  const own = extended(history, { attempts, faults, trace });
  return { group, trial, violation, keyUse, wrong, route, trigger: triggerOf(trial, route), history: own };
}

function triggerOf({ fault, kind }: ConfirmedTrial, { disturbance }: FailedRoute): Trigger {
  if (fault) return fault.id === "kill" ? "crash" : "error";
  if (disturbance === "race" || kind === "early") return "concurrent";
  return disturbance === "repeat" ? "plain" : "other-request";
}
