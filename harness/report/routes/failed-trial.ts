/** Reads from the record of a journey what a failed trial did, and what went wrong. */
import { extended } from "../../judge/extended.ts";
import { wordsOf } from "../../judge/trials/restored/route-tallies.ts";
import { factsOfFailure, regressionIn } from "../../judge/trials/restored/route-violation.ts";
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { olderMemberFacts } from "../../model/run/older-files.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import { isRestored, type RestoredGroup, type TrialKind } from "../../model/run/related.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import { entryOf } from "../failures/keyless-symptom.ts";
import type { Trigger } from "../failures/trigger.ts";
import type { FailedRoute } from "../reported-route.ts";

export interface FailedTrial {
  readonly group: RestoredGroup;
  readonly trial: ConfirmedTrial;
  readonly violation: Violation;
  /** The field in which its last request differs from the recorded one. */
  readonly otherField: string | undefined;
  /** The most telling one first. */
  readonly wrong: readonly StateDifference[];
  readonly route: FailedRoute;
  readonly trigger: Trigger;
  /** With only the requests, the faults, and the trace of this trial. */
  readonly history: History;
}

const DISTURBANCES: Partial<Record<TrialKind, FailedRoute["disturbance"]>> = {
  repeat: "repeat",
  order: "order",
  early: "order",
  fault: "fault",
  variation: "other-request",
};

const FAULTS = {
  "write-refused": "a database error",
  "call-failed": "a failed call",
  kill: "a crash",
  "reply-lost": "a lost reply",
  "response-lost": "a lost response",
};

const OF_RESPONSES: Partial<Record<ViolationKind, string>> = {
  "not-refused": "a success without an effect",
  "refused-despite-effect": "no retry learns that the work is done",
  "valid-request-refused": "every retry is refused",
  "refused-after-partial-effect": "the work stays half done",
  "several-results": "two results for one key",
  "server-error": "a server error",
};

/** Undefined: the violation is not that of a journey. */
export function failedTrialOf(history: History, violation: Violation): FailedTrial | undefined {
  const entry = history.related?.some(isRestored) ? entryOf(history, violation) : undefined;
  if (!entry?.assessment || !isRestored(entry.group) || violation.harm === undefined) return undefined;
  const { group, assessment, use } = entry;
  const trial = entry.trial as ConfirmedTrial;
  const { wrong, kept, state, got, details, response } = factsOfFailure(trial, assessment, violation.harm);
  const places = [...new Set([...wrong.map(({ change }) => change.place), ...kept])];
  const name = group.restored.route;
  const sent = trial.sent.map((member) => group.restored.requests?.[member] ?? olderMemberFacts(member));
  const partners = [...new Set(sent.map(({ route }) => route))].filter((other) => other !== name);
  const hasTwoWinners =
    response?.kind === "extra-effect" &&
    !trial.fault &&
    trial.end.responses.every(({ reading }) => reading === "success");
  const symptom = hasTwoWinners ? "both requests succeed" : (OF_RESPONSES[violation.kind] ?? symptomOf(wrong[0]));
  const words = wordsOf(trial, assessment);
  const regression = regressionIn(group, trial);
  const route: FailedRoute = {
    name,
    partners,
    disturbance: DISTURBANCES[trial.kind] ?? "race",
    places: places.length > 0 ? places : ["response"],
    ...(wrong[0]?.change.kind === "insert" && wrong[0].side !== "other" && { isOfNewRows: true }),
    problem: `${regression.length > 0 ? "was safe, now " : ""}${symptom} ${occasionOf(trial, partners[0])}${words === trial.words ? "" : ", and then a repeat"}`,
    trial: words,
    got,
    expected: state ? `${state.expected}, as after ${assessment.clean.words}` : violation.expected,
    details: [...regression, ...details],
  };
  const operations = new Set<unknown>(use.attempts.map(({ attempt }) => attempt.operation));
  const faults = history.faults.filter(({ operation }) => operations.has(operation)).slice(0, 1);
  const own = extended(history, { attempts: use.attempts, faults, trace: trial.trace });
  const { otherField } = sent.at(-1) ?? {};
  return { group, trial, violation, otherField, wrong, route, trigger: triggerOf(trial, route), history: own };
}

function triggerOf({ fault, kind }: ConfirmedTrial, { disturbance }: FailedRoute): Trigger {
  if (fault) return fault.id === "kill" ? "crash" : "error";
  if (disturbance === "race" || kind === "early") return "concurrent";
  return disturbance === "repeat" ? "plain" : "other-request";
}

function symptomOf(worst: StateDifference | undefined): string {
  if (worst === undefined) return "wrong responses";
  if (worst.side === "other") return `${siteOfDifference(worst)} is wrong`;
  const { kind, place } = worst.change;
  const thing = kind === "call" ? "call to" : kind === "delete" ? "delete from" : "row in";
  return `${worst.side === "extra" ? "an extra" : "a missing"} ${thing} ${place}`;
}

function occasionOf({ kind, fault, end, sent, plan }: ConfirmedTrial, partner: string | undefined): string {
  if (fault) return `after ${FAULTS[fault.id]}${end.isInJob ? " in its job" : ""}`;
  if (end.hasExpired) return `when ${end.isInJob ? "its job" : "it"} pauses until a lease expires`;
  if (kind === "repeat") return plan?.start ? "after a late repeat" : "after a repeat";
  if (kind === "variation") return "when another request uses the key";
  if (kind === "early") return `when ${partner ?? "its event"} comes early`;
  if (kind === "order") return `when it comes after ${partner ?? "a later event"}`;
  if (partner) return `in a race with ${partner}`;
  if (end.isInJob || sent.length === 1) return "in a race of its job";
  return new Set(sent).size > 1 ? "when two requests race" : "in a race with its duplicate";
}
