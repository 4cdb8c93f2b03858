/** Decides whether one change repairs two failed trials. */

import { lineText, type Source } from "../../core/source-line.ts";
import { formIn } from "../../model/run/route-identity.ts";
import { differenceInWords } from "../../model/run/state-changes.ts";
import { AFTER_ALL_WORK } from "../../model/run/trial-identity.ts";
import { isRaceForLimit } from "../../model/run/trial-plan.ts";
import type { ReportedViolation } from "../../report/report.ts";
import { followsFromRace, RACES } from "../../report/same-race.ts";
import { isAt, isLasting, isSameActor } from "../../report/trace/timeline.ts";
import { keyStatementsOf } from "./repairs/key-layer.ts";
import { type Repair, type Seen, tablesOf } from "./repairs/seen.ts";
import { staleCheckIn } from "./repairs/stale-check.ts";
import { likelySource } from "./route-source.ts";
import { codeOf } from "./step-at-fault.ts";

export interface Listed extends Seen {
  readonly reported: ReportedViolation;
  readonly repair: Repair | undefined;
}

/** The repairs that one transaction for the key and the work makes unnecessary, if they change a statement of the key. */
const COVERED = [
  "atomic-claim",
  "atomic-takeover",
  "commit-key-with-effect",
  "do-not-replay-failures",
  "expire-claims",
  "refusal-keeps-record",
  "release-own-claim",
  "replay-first-response",
  "stop-after-failed-lookup",
];

/** The repairs that change what a key's row holds. They become further steps of a repair that rewrites that code. */
export function isFurtherStep({ id }: Repair): boolean {
  return /^(compare-payloads|scope-by-|match-the-whole-key)/.test(id);
}

/** Whether `lead` rewrites the code for keys, and `other` fails in that code. */
function isInSameKeyLayer(lead: Listed, other: Listed): boolean {
  const { repair } = other;
  if (!lead.repair?.isWholeClaim || repair === undefined) return false;
  const isCovered = COVERED.includes(repair.id) && keyStatementsOf(other).some(({ step }) => step === repair.about);
  // The work is complete, so the write that the fault has cut off is the key's response.
  const lacksResponse = repair.id === "commit-writes-together" && other.wrong.length === 0;
  if (!repair.isWholeClaim && !isCovered && !lacksResponse && !isFurtherStep(repair)) return false;
  const [ours, theirs] = [lead, other].map((one) =>
    keyStatementsOf(one).map(({ step }) => innermost(step.source) ?? step.text),
  );
  return ours?.some((one) => theirs?.includes(one)) ?? false;
}

/** Whether `one` is a race that the repair of the simpler race `other` ends too. */
export function followsFrom(one: Listed, other: Listed): boolean {
  if (one.violation.rule || other.violation.rule) return false;
  if (needsNoLease(one, other) || needsOnlyItsError(one, other)) return true;
  if (seesHalfOfWork(one, other) || showsRaceInResponse(one, other)) return true;
  // A claim stops only requests with the same key.
  if (other.repair?.isWholeClaim || !followsFromRace(one.route, other.route)) return false;
  return !blameOtherTables(one, other);
}

function blameOtherTables(one: Listed, other: Listed): boolean {
  const [ours = [], theirs = []] = [one, other].map(({ repair }) =>
    repair?.about?.type === "statement" ? [...repair.about.reads, ...repair.about.writes] : [],
  );
  return ours.length > 0 && theirs.length > 0 && !ours.some((table) => theirs.includes(table));
}

/**
 * Whether two failures share a root cause: they blame the same statement, or similar trials harm the same table and
 * suggest no different fixes.
 */
export function haveOneCause(lead: Listed, other: Listed): boolean {
  const [ours, theirs] = [lead.route, other.route];
  if (lead.violation.rule || other.violation.rule) return breakOneRule(lead, other);
  // Two routes may share the statement that books, but each has its own guard.
  if (ours.name !== theirs.name && [lead, other].some(({ trial }) => trial.end.bound && trial.plan?.walk)) return false;
  // A repair for an odd key or form leaves a failed plain repeat as it is.
  if (formIn(lead.trial) && theirs.identity?.family === "repeat") return false;
  const [repair, otherRepair] = [lead.reported.advice, other.reported.advice];
  if (ours.name === theirs.name && lead.repair?.includes?.includes(otherRepair?.id ?? "")) return true;
  if (isInSameKeyLayer(lead, other)) return true;
  if (lead.repair?.isWholeClaim && new Set(other.trial.sent).size > 1) return false;
  // Keep these two defects apart: an idempotency key with too wide a scope, and a payload that is not compared.
  if (lead.keyUse && other.keyUse && (lead.keyUse.by === "payload") !== (other.keyUse.by === "payload")) return false;
  if (blameOneStep(lead, other)) return true;
  if (ours.disturbance !== theirs.disturbance || (otherRepair && repair?.id !== otherRepair.id)) return false;
  if (otherRepair === undefined && isAfterAllWork(lead) !== isAfterAllWork(other)) return false;
  if (blameOtherTables(lead, other) && otherRepair?.id === "guard-the-write") return false;
  const [place = ""] = theirs.places;
  // Do not merge an exceeded limit, an expired lease, or a lost idempotency key into an unrelated plain race,
  // which would hide it.
  const isAlike = occasionOf(lead) === occasionOf(other);
  if (!isAlike && !(occasionOf(other) === "limit" && ours.places.includes(place))) return false;
  if (ours.name === theirs.name || (ours.partners.includes(theirs.name) && theirs.partners.includes(ours.name)))
    return (
      theirs.places.some((one) => ours.places.includes(one)) ||
      (otherRepair === undefined && areOneRace(lead, other)) ||
      (otherRepair !== undefined && repair?.facts.join() === otherRepair.facts.join())
    );
  const [ourLine, theirLine] = [lead, other].map((one) => innermost(likelySource(one, one.repair)));
  const hasOtherLine = ourLine !== undefined && theirLine !== undefined && ourLine !== theirLine;
  const hasOtherStatement = hasOtherLine || repair?.facts.join() !== otherRepair?.facts.join();
  return (
    ours.places[0] === place &&
    lead.wrong[0]?.column === other.wrong[0]?.column &&
    place !== "response" &&
    lead.violation.harm === other.violation.harm &&
    !hasOtherStatement
  );
}

/** A failure that only a rule shows joins others of that rule, or a like trial of its route that breaks the rule too. */
function breakOneRule(lead: Listed, other: Listed): boolean {
  const [ours = [], theirs = []] = [lead, other].map(({ trial }) => trial.end.brokenRules?.map(({ rule }) => rule));
  if (other.violation.rule === undefined || !theirs.every((rule) => ours.includes(rule))) return false;
  const isAlike =
    !other.trial.end.isOfRules &&
    lead.route.name === other.route.name &&
    lead.route.disturbance === other.route.disturbance;
  return lead.violation.rule !== undefined || isAlike;
}

/** Whether both failures blame the same statement. Only in races does one change there serve different repairs. */
function blameOneStep(one: Listed, other: Listed): boolean {
  const areRaces = [one, other].every((any) => any.route.disturbance === "race" && occasionOf(any) !== "lease");
  if (!areRaces && one.repair?.id !== other.repair?.id) return false;
  return (["about", "sharedStep"] as const).some((step) => {
    const code = codeOf(one, one.repair?.[step]);
    return code !== undefined && code === codeOf(other, other.repair?.[step]);
  });
}

/** Whether `one` let stored times run out, but has only the statements and the stale read of the plain race `other`. */
function needsNoLease(one: Listed, other: Listed): boolean {
  if (occasionOf(one) !== "lease" || occasionOf(other) !== "plain" || other.route.disturbance !== "race") return false;
  const [ours, theirs] = [one, other].map(({ route }) => String([route.name, route.partners]));
  if (ours !== theirs || !["lease", other.route.identity?.family].includes(one.route.identity?.family)) return false;
  const texts = new Set(other.statements.map(({ step }) => step.text));
  const code = codeOf(one, staleCheckIn(one)?.read.step);
  const isSameRead = code !== undefined && code === codeOf(other, other.repair?.about);
  return isSameRead && one.statements.every(({ step, makers }) => makers.length === 0 || texts.has(step.text));
}

/** Whether the race `one` ends with an injected error, and the error `other` leaves the same wrong data without a race. */
function needsOnlyItsError(one: Listed, other: Listed): boolean {
  const isAlone = !other.trial.end.hasLateFault && other.route.disturbance !== "race";
  const isError = isAlone && ["write-refused", "call-failed"].includes(other.trial.fault?.id ?? "");
  if (!one.trial.end.hasLateFault || one.repair || !isError || one.route.name !== other.route.name) return false;
  const [ours, theirs] = [one, other].map(({ wrong, violation }) =>
    String([violation.harm, wrong.map(differenceInWords)]),
  );
  return one.wrong.length > 0 && ours === theirs;
}

/** Whether the rival of the race `one` reads a write that `other` tells the paused request to commit with its later ones. */
function seesHalfOfWork(one: Listed, other: Listed): boolean {
  if (one.repair || one.route.disturbance !== "race" || other.repair?.id !== "commit-writes-together") return false;
  const code = codeOf(other, other.repair.about);
  const early = one.statements.find(({ step }) => code !== undefined && codeOf(one, step) === code);
  if (early === undefined || one.route.name !== other.route.name) return false;
  const last = one.statements.findLast((write) => isLasting(write) && isSameActor(write, early)) ?? early;
  const meanwhile = one.statements.filter(({ step }) => early.step.at < step.at && step.at < last.step.at);
  return meanwhile.some((rival) => !isSameActor(rival, early) && isAt(early, tablesOf(rival)));
}

/** Whether `one` adds a fault to the failed race `other`, and only passes the data of that race on in a response. */
function showsRaceInResponse(one: Listed, other: Listed): boolean {
  const hasRace = one.route.identity?.hasDuplicate === true && other.route.identity?.family === "duplicate-race";
  const isOfResponse = one.wrong.length === 0 && ["several-results", "other-body"].includes(one.violation.kind);
  return hasRace && isOfResponse && !one.repair && other.wrong.length > 0 && one.route.name === other.route.name;
}

/** Whether the same two requests race in both trials, from either side and with any pause. */
function areOneRace(one: Listed, other: Listed): boolean {
  const [ours, theirs] = [one, other].map(({ route, trial }) =>
    String([route.identity?.family, trial.story, trial.sent.toSorted()]),
  );
  return RACES.some((family) => family === one.route.identity?.family) && ours === theirs;
}

function isAfterAllWork({ trial }: Listed): boolean {
  return trial.end.circumstance === AFTER_ALL_WORK;
}

function innermost([line]: Source = []): string | undefined {
  return line && lineText(line);
}

function occasionOf({ trial: { plan, end } }: Listed): "limit" | "lease" | "final-repeat" | "plain" {
  if (plan && isRaceForLimit(plan)) return "limit";
  return end.hasExpired ? "lease" : end.beforeRepeat ? "final-repeat" : "plain";
}
