/**
 * Writes the headline of a failed trial: what happened to the user, in which situation,
 * and the actual and expected figures.
 */

import { firstOfEach } from "../../core/grouped.ts";
import { spanText } from "../../core/span-text.ts";
import { FAULT_FORMS } from "../../model/run/fault-form.ts";
import { crossedIn, hasNewKey, hasSecondCredential } from "../../model/run/key-use.ts";
import { routeAt } from "../../model/run/outbound.ts";
import { isMail, placeInWords } from "../../model/run/plain-places.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import { FORMS, formIn } from "../../model/run/route-identity.ts";
import { isNumeric, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { JOB_AFTER_ITS_END, RETRY_AFTER_429, RETRY_AT_LIMIT } from "../../model/run/trial-identity.ts";
import { isOwnTimeout, isRaceForLimit } from "../../model/run/trial-plan.ts";
import { isState } from "../../model/run/usual-names.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import { rowWordsOf } from "../../model/run/writes.ts";
import { resourceNameOf, rowNameOf } from "../../report/failures/resource-name.ts";
import type { FailedRoute } from "../../report/reported-route.ts";
import { amountsOf, wordsOf } from "../judge/counted-trials.ts";
import { isSurplus } from "../judge/differences.ts";
import { amountIn } from "../judge/roles/rank.ts";
import { shownAmountIn } from "../judge/roles/shown-difference.ts";
import { hasPassedLimit, hasSuccess, hasTwoWinners, type Outcome, wasRefusedWithEffect } from "./outcome.ts";

const FAULTS = {
  "write-refused": "a database error",
  "call-failed": "a failed call",
  kill: "a crash",
  "reply-lost": "a lost reply",
  "response-lost": "a lost response",
};

const OF_RESPONSES: Partial<Record<ViolationKind, string>> = {
  "refused-despite-effect": "the work is done, but the user is never told so",
  "valid-request-refused": "the user cannot finish, because every retry is refused",
  "refused-after-partial-effect": "the user is left with half of the work, and every retry is refused",
  "several-results": "the user got two different results for one key",
  "blind-call": "the provider was called again without a status query",
  "server-error": "the user got a server error",
};

/** The headlines for a duplicated outgoing call, chosen by the call's URL path. */
const OF_SECOND_CALLS = [
  [/refund|payout|transfer|withdraw|disburse/i, "money was paid out twice"],
  [/charge|payment|capture|debit/i, "the user was charged twice"],
  [/mail|sms|message|notif/i, "the user got a message twice"],
] as const;

export function problemOf(outcome: Outcome): string {
  const { trial, assessment, kind, worst } = outcome;
  const { name } = trial.end.identity ?? {};
  if (assessment.response?.ownerRules) {
    const isClean = trial.end.isOfRules || trial.end.bound;
    return `${isClean ? "without a race or a fault" : occasionOf(outcome)}, ${assessment.response.actual}`;
  }
  if (trial.end.bound && assessment.response) return assessment.response.actual;
  if (trial.plan?.batch && assessment.response && worst) {
    const { what, found, expected } = amountsOf(worst, assessment);
    return `${assessment.response.actual} (${what} is ${found}, not ${expected})`;
  }
  if (assessment.response?.isHeadline) return `${occasionOf(outcome)}, ${assessment.response.actual}`;
  if (name === RETRY_AT_LIMIT.name && !worst)
    return "the request took effect and used up a limit, so its retry was refused";
  if (name === JOB_AFTER_ITS_END.name && worst)
    return `its finished job ran again a minute later (${figuresOf(outcome, worst)})`;
  if (kind === "not-refused" && formIn(trial))
    return "a different request without a key got a success, but nothing was done";
  if (kind === "not-refused" && hasNewKey(trial))
    return "a request with a new key got the response of an earlier one, and nothing was done";
  if (kind === "valid-request-refused" && hasNewKey(trial))
    return "a request with a new key was refused as if its key were used";
  if (kind === "several-results" && hasNewKey(trial)) return "a retry got the result of a request with another key";
  if (kind === "not-refused") return ofUsedKey(outcome);
  if (hasSecondCredential(trial) && worst)
    return "the request ran again when its user retried with a second credential";
  if (kind === "shared-provider-key")
    return `the provider acted only for the first of two ${outcome.keyUse ? "users who sent the same key" : hasNewKey(trial) ? "requests with different keys" : "different calls with one key"}`;
  if (kind === "several-results" && outcome.keyUse?.by === "user")
    return "a retry got the result of another user with the same key";
  if (worst?.side === "other" && worst.refersTo)
    return `${despiteSuccess(outcome)}${siteOfDifference(worst)} does not name its row in ${worst.refersTo} ${occasionOf(outcome)}`;
  const repeat = wordsOf(trial, assessment) === trial.words ? "" : ", once the request is repeated";
  return `${whatHappened(outcome)} ${occasionOf(outcome)}${repeat}${worst ? ` (${figuresOf(outcome, worst)})` : ""}`;
}

/** Describes each wrong site once. `wrong` has the worst first. */
export function harmsOf(outcome: Outcome, wrong: readonly StateDifference[]): FailedRoute["harms"] {
  return firstOfEach(wrong, siteOfDifference).map((one) => {
    const { what, found, expected } = amountsOf(one, outcome.assessment);
    const text = one.side === "other" ? `${what} is ${found}` : countInWords(what, found);
    // A history has only the hash of a long text, in square brackets.
    const isTelling = found !== expected && ![found, expected].some((value) => value.startsWith("["));
    const site = siteOfDifference(one);
    return { site, text: isTelling ? `${text}, not ${expected}` : `${placeInWords(site)} differs` };
  });
}

function ofUsedKey({ group, trial, keyUse }: Outcome): string {
  const name = resourceNameOf(group.facts.route.split(" ")[1] ?? "");
  const thing = name === "operation" ? "result" : name;
  switch (keyUse?.by) {
    case "user":
      return showsFirstResult(trial)
        ? `the second user got the first user's ${thing}, because both sent the same key`
        : "the second user got a success for the first user's key, and nothing was done";
    case "object":
      return "the user got a success, but nothing was done, because the key was used for another object";
    case "route":
      return `the user got a success, but nothing was done, because ${keyUse.route} had used the key`;
    default:
      return `the user sent another ${keyUse?.field ?? "request"} with the same key and got a success, but nothing was done`;
  }
}

/**
 * Whether the second response contains the first one's result id.
 * The id may be at any depth, since a replay may wrap or shorten the response.
 */
function showsFirstResult({ end: { responses } }: ConfirmedTrial): boolean {
  const [first, second] = responses.map(({ ids }) => ids && Object.entries(ids));
  if (second === undefined || JSON.stringify(first) === JSON.stringify(second)) return true;
  const [field = "", id] = first?.find(([name]) => /\/(uu)?id$/.test(name)) ?? first?.[0] ?? [];
  return second.some(([name, value]) => value === id && name.endsWith(field.slice(field.lastIndexOf("/"))));
}

function whatHappened(outcome: Outcome): string {
  const { kind, worst } = outcome;
  if (hasPassedLimit(outcome)) return "a user got past a limit";
  if (hasTwoWinners(outcome)) return "both requests succeed where only one may,";
  if (worst && isRefusedAtLimit(outcome.trial)) return `a refused request still changed ${siteOfDifference(worst)}`;
  if (wasRefusedWithEffect(outcome)) return "the user got a refusal, but the request took effect";
  if (kind === "several-results" && outcome.trial.end.decline) return "the user was charged by a retry";
  const ofResponse = OF_RESPONSES[kind];
  if (ofResponse !== undefined || worst === undefined) return ofResponse ?? "the user got a wrong response";
  if (worst.change.kind === "call") return ofCall(outcome, worst);
  return worst.side === "other" ? ofCell(outcome, worst) : ofRow(outcome, worst);
}

function ofCall(outcome: Outcome, { change, side }: StateDifference): string {
  const { dependency } = routeAt(change.place);
  if (side === "missing" && isMail(change.place)) return `${despiteSuccess(outcome)}a mail was not sent`;
  if (side === "missing") return `${despiteSuccess(outcome)}${ofMissingCall(outcome, change.place)}`;
  if (side === "other") return `${dependency} got a wrong value`;
  if (countIn(outcome, change.place) === 0 && !isAfterLostKey(outcome))
    return `${dependency} got an unexpected ${isMail(change.place) ? "mail" : "call"}`;
  if (isMail(change.place)) return "a mail was sent twice";
  return OF_SECOND_CALLS.find(([path]) => path.test(change.place))?.[1] ?? `${dependency} did the work twice`;
}

function ofMissingCall({ trial, assessment }: Outcome, place: string): string {
  const { dependency } = routeAt(place);
  const done = assessment.changes.filter((one) => one.kind === "call" && routeAt(one.place).dependency === dependency);
  if (done.length > 0) return `a call to ${dependency} is missing`;
  const wasCalled = trial.trace?.steps.some((step) => step.type === "call" && step.dependency === dependency);
  return `${dependency} ${wasCalled || trial.fault?.form ? "never did the work" : "was never called"}`;
}

function ofCell(outcome: Outcome, worst: StateDifference & { side: "other" }): string {
  const { change, column, actual, expected, laterBy } = worst;
  const [site, was] = [siteOfDifference(worst), change.was?.[column]];
  if (change.kind === "insert") return `the user got a wrong ${site}`;
  if (laterBy === undefined && (isState(column) || !(isNumeric(actual) && isNumeric(expected))))
    return `a change of ${site} ${was === undefined || was === actual ? "is lost" : "was undone"}`;
  if (isSurplus(worst)) return `${askedOnce(outcome) ?? ""}${site} changed ${isDoubled(worst) ? "twice" : "too much"}`;
  const successes = outcome.trial.end.responses.filter(({ reading, status }) => reading === "success" && status < 400);
  return successes.length > 1 && !outcome.trial.fault
    ? `two requests got a success, but one change of ${site} is lost`
    : `${despiteSuccess(outcome)}a change of ${site} is lost`;
}

function ofRow(outcome: Outcome, { change: { kind, place }, side }: StateDifference): string {
  const name = rowNameOf(place, outcome.group.facts.route);
  const [noun] = rowWordsOf(place);
  const row = name === undefined ? `${/^[aeiou]/.test(noun) ? "an" : "a"} ${noun} in ${place}` : `the ${name}`;
  if (kind === "delete")
    return side === "extra" ? `${row} was deleted` : `${despiteSuccess(outcome)}${row} was not deleted`;
  if (side === "missing")
    return mayBeOfRefusal(outcome) ? `${place} lacks one ${noun}` : `${despiteSuccess(outcome)}${row} was not stored`;
  const once = askedOnce(outcome);
  if (once && (countIn(outcome, place) > 0 || isAfterLostKey(outcome))) return `${once}${row} was made twice`;
  return name === undefined ? `${place} got an extra ${noun}` : `an extra ${name} was made`;
}

/** A refused request may store a row too, such as a declined payment. The missing row may then be that one. */
function mayBeOfRefusal({ trial, assessment, worst }: Outcome): boolean {
  const isStored = assessment.changes.some(({ kind, place }) => kind === "insert" && place === worst?.change.place);
  return isStored && trial.end.responses.some(({ reading }) => reading !== "success");
}

/**
 * Returns the start of a headline, such as "the user asked once, and ".
 * Undefined if several requests may rightly take effect.
 */
function askedOnce({ group: { name, facts }, assessment, trial }: Outcome): string | undefined {
  if (assessment.clean.sent.length > 1 || trial.plan?.setup) return undefined;
  // A client that changes its payload has not asked for one thing.
  if (trial.sent.some((member) => facts.requests[member]?.otherField !== undefined)) return undefined;
  if (facts.isScheduled) return "the work was scheduled once, and ";
  return facts.onceBy[name] === "event" ? "the event happened once, and " : "the user asked once, and ";
}

function despiteSuccess(outcome: Outcome): string {
  const { name, facts } = outcome.group;
  if (!hasSuccess(outcome)) return "";
  if (facts.dueAfter) return "the job ran to its end, but ";
  return facts.onceBy[name] === "event" ? "the event was acknowledged, but " : "the user got a success, but ";
}

function isDoubled({ change, column, actual, expected, laterBy }: StateDifference & { side: "other" }): boolean {
  const was = Number(change.was?.[column] ?? 0);
  return laterBy !== undefined || Math.abs((Number(actual) - was) / (Number(expected) - was) - 2) < 0.001;
}

/**
 * Whether the trial tests a lost idempotency key.
 * The first effect is then not among its changes: it came earlier, or is in another database.
 */
function isAfterLostKey({ trial: { end, plan } }: Outcome): boolean {
  return ["retention", "database-crash"].includes(end.identity?.family ?? "") || plan?.crossesReplicas === true;
}

function countIn({ assessment }: Outcome, place: string): number {
  return assessment.clean.end.changes.filter((one) => one.place === place).length;
}

function figuresOf(outcome: Outcome, worst: StateDifference): string {
  const { what, found, expected } = amountsOf(worst, outcome.assessment);
  const namesSite = whatHappened(outcome).includes(what);
  if (worst.side === "other") return `${namesSite ? "" : `${what} is `}${found}, not ${expected}`;
  const column = amountIn(outcome.group, worst) && shownAmountIn(outcome.group, worst);
  const amount = column === undefined ? "" : `, ${column.replace(/^body\//, "")} ${worst.change.cells[column]}`;
  return `${countInWords(what, found)}, not ${expected}${amount}`;
}

function countInWords(what: string, count: string): string {
  const things = what.replace("the number of ", "");
  return `${count} ${count === "1" ? things.replace(/s (?=in|to|via)/, " ") : things}`;
}

function occasionOf({ trial, partner, keyUse }: Outcome): string {
  const { kind, fault, end, sent, plan } = trial;
  const start = plan?.start && "after" in plan.start ? plan.start : undefined;
  if (end.identity?.name === RETRY_AFTER_429.name) return "after a 429 of the service's own rate limit";
  if (start?.otherKeys !== undefined) return `after ${start.otherKeys} requests with other keys`;
  if (start?.hasEvicted) return "after Redis has evicted its key";
  if (end.identity?.family === "database-crash") return "after a crash of the database";
  if (start?.agedMs !== undefined) return `when its key is ${spanText(start.agedMs)} old`;
  if (plan?.crossesReplicas) return "after a repeat on another replica";
  if (plan?.patienceMs !== undefined && !("isGenerated" in plan))
    return "after a crash, for longer than the promised lease";
  if (crossedIn(kind, end)) {
    const other = keyUse?.by === "payload" ? `another ${keyUse.field}` : (partner ?? "another request");
    return `when ${other} comes with the key ${fault ? "after an error" : end.hasExpired ? "after its lease" : "of a running request"}`;
  }
  if (isOwnTimeout(plan)) return "when it pauses beyond the service's own timeout";
  if (fault?.form) return `after ${FAULT_FORMS[fault.form].occasion}${momentOf(trial)}`;
  if (fault) {
    const isOfRedis = fault.id === "write-refused" && fault.place?.startsWith("redis");
    return `after ${isOfRedis ? "a Redis error" : FAULTS[fault.id]}${momentOf(trial)}`;
  }
  if (end.hasExpired) return `when ${end.isInJob ? "its job" : "it"} pauses until a lease expires`;
  if (isRefusedAtLimit(trial)) return "at a limit";
  const form = formIn(trial);
  if (form) return `after a ${kind === "repeat" ? "repeat" : "second request"} ${FORMS[form]}`;
  if (kind === "repeat") return plan?.start ? "after a late repeat" : "after a repeat";
  if (keyUse?.by === "payload") return `when the key comes with another ${keyUse.field}`;
  if (kind === "variation") return `when another ${keyUse?.by === "user" ? "user" : "request"} sends the key`;
  if (kind === "early") return `when ${partner ?? "its event"} comes early`;
  if (kind === "order") return `when it comes after ${partner ?? "a later event"}`;
  if (partner) return `in a race with ${partner}`;
  if (end.isInJob || sent.length === 1) return "during a race in its background job";
  return new Set(sent).size > 1 ? "when two requests race" : "in a race with its duplicate";
}

/**
 * Describes when a fault after the response happened.
 * It says "in its job" unless the trace shows that no background worker was involved.
 */
function momentOf({ end, trace }: ConfirmedTrial): string {
  if (!end.isInJob) return "";
  const isOfJob = (trace?.steps ?? []).some((step) => {
    const isBackgroundWrite = step.type === "statement" && step.isBackground && step.kind === "write";
    return step.worker !== undefined || isBackgroundWrite;
  });
  return isOfJob || trace === undefined ? " in its job" : " that follows the response";
}

function isRefusedAtLimit({ kind, plan, end }: ConfirmedTrial): boolean {
  return kind === "repeat" && (plan ? isRaceForLimit(plan) : end.identity?.family === "limit");
}
