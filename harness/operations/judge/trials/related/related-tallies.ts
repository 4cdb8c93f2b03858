/** Converts the differences between a group's trials and their baselines into counts for the ledger. */

import { type Comparison, WEIGHTS } from "../../../../model/judging/harm.ts";
import type { Question } from "../../../../model/run/footprint.ts";
import { dependencyLine, routeAt, routeListLine, safeLine } from "../../../../model/run/outbound.ts";
import { plainPlaces } from "../../../../model/run/plain-places.ts";
import { echoesSetup, measureName, pointerAt, type RelatedTrial } from "../../../../model/run/related.ts";
import type { Tally } from "../../../../model/run/tally.ts";
import { choicesFor, lineFor, rowWordsOf } from "../../../../model/run/writes.ts";
import { waitsForLaterRun } from "./keyless-differences.ts";
import type { Difference } from "./related-difference.ts";
import type { GroupEvidence } from "./related-evidence.ts";
import { isHashed, type Measure } from "./related-measure.ts";
import { isProof } from "./related-proof.ts";
import { differenceOf } from "./related-rule.ts";

/** A longer baseline is called "the clean sequence" in messages, so that they do not list it twice. */
const MEMBERS_NAMED_MAX = 3;
const SLOW_JOB = "work.comesBackMs (how long a job may take to retry the stored event)";
const LONG_CLAIM = "work.comesBackMs (after how long a run takes an item that an earlier run gave up)";
const FAULTS = {
  "write-refused": "a refused write to",
  "call-failed": "a failed call to",
  kill: "a kill at",
  "reply-lost": "a lost reply of",
  "response-lost": "a lost response to",
};

/** The counts of each judged trial, by its marker. */
export function talliesOf(evidence: GroupEvidence): ReadonlyMap<string, readonly Tally[]> {
  const trials = evidence.trials.filter((trial) => isJudged(evidence, trial));
  const byMeasure = comparedIn(evidence).map((measure) => {
    const tallies = trials.map((trial) => tallyOf(evidence, measure, trial));
    // If the baseline of a Stripe flow is itself wrong, the other trials are not compared with it.
    const isWrong =
      evidence.sameFacts &&
      !measure.isVarying &&
      trials.some(({ kind }, at) => kind === "clean" && isFailure(tallies[at]));
    return tallies.map((tally, at) => (isWrong && trials[at]?.kind !== "clean" ? [] : [tally]));
  });
  return new Map(trials.map(({ reference }, at) => [reference, byMeasure.flatMap((tallies) => tallies[at] ?? [])]));
}

export function comparedIn(evidence: GroupEvidence): readonly Measure[] {
  return evidence.measures.filter((measure) => evidence.roleOf(measure).role !== "log");
}

/** A baseline is judged only if it has two messages about one fact, or differs from an identical baseline. */
export function isJudged(evidence: GroupEvidence, trial: RelatedTrial): boolean {
  if (trial.kind !== "clean") return trial.kind !== "unknown-type" && trial.kind !== "idle";
  return hasOneFactTwice(evidence, trial) || evidence.measures.some((one) => twinDifference(evidence, one, trial));
}

/** The target file lines with which the user can answer a question about this table, column, or route. */
export function answersFor(evidence: GroupEvidence, measure: Measure): Question["choices"] {
  const { name, rules, ignoredFields, countedFields = [] } = evidence.group;
  const site = evidence.siteOf(measure);
  const mayBeRare = measure.isVarying || measure.steps.every((step) => step === 0);
  if (measure.source === "table") return choicesFor([measureName(site)], rules, mayBeRare && !measure.isSometimes);
  const call = routeAt(site.place);
  if (measure.source === "call" && call.dependency) {
    const isLostByFault = evidence.trials.some((one) => one.fault && measure.sizeIn(one) === 0);
    const mayDrop = { when: "if only a fault may lose it", line: dependencyLine(call.dependency, "atMostOnce: true") };
    const mayLack = { when: "if only some operations make it", line: routeListLine("optional", call) };
    return [
      { when: "if it matters, to fail the run", line: routeListLine("required", call) },
      ...(mayBeRare ? [mayLack] : []),
      ...(measure.has("money") ? [] : [{ when: "if the call changes nothing, to ignore it", line: safeLine(call) }]),
      ...(isLostByFault && !measure.has("money") ? [mayDrop] : []),
    ];
  }
  const field = `${pointerAt(site.place)}${site.column ?? ""}`;
  if (measure.source !== "read" || !field.startsWith("/")) return [];
  const lineOf = (key: string, fields: readonly string[]): string =>
    `related.${name}.read.${key}: [${[...fields, field].join(", ")}]`;
  return [
    { when: "if it is a state", line: lineOf("count", countedFields) },
    { when: "if it is no state", line: lineOf("ignore", ignoredFields ?? []) },
  ];
}

/** Describes a trial, and adds its fault if the description does not mention it. */
export function sentIn({ words, fault }: RelatedTrial): string {
  if (fault === undefined || words.includes(fault.place)) return words;
  return `${words}, with ${FAULTS[fault.id]} ${fault.place} in ${fault.member}`;
}

function hasOneFactTwice({ group }: GroupEvidence, { sent }: RelatedTrial): boolean {
  return (group.kind !== "inOrder" || group.sameFacts !== undefined) && sent.length > (echoesSetup(group) ? 0 : 1);
}

function isFailure(tally: Tally | undefined): boolean {
  return tally?.isProof === true && tally.least !== 1;
}

function tallyOf(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial): Tally {
  const source = measure.source === "read" || measure.source === "response" ? "query" : measure.source;
  const place = { source, site: evidence.siteOf(measure).name, isMain: false } as const;
  const difference = unallowedDifference(evidence, measure, trial);
  if (difference === null) return { ...place, ...WEIGHTS.equal, isProof: true };
  const comparison = comparisonOf(evidence, measure, trial, difference);
  const isLacking = comparison === "lacking";
  const mayAwaitJob = isLacking && awaitsJob(evidence, trial);
  if ((isLacking && waitsForLaterRun(evidence, trial)) || (mayAwaitJob && evidence.group.hasBackgroundWork))
    return { ...place, ...WEIGHTS.awaited, isProof: false };
  // If an effect has two rows that differ, asks about the differing column. Only the user knows whether they are
  // duplicates.
  const [asked = measure] = measure.isCounted ? (difference.columns ?? []) : [];
  // A job that polls rarely may not have been observed.
  const mayBeClaimed = isLacking && trial.fault && evidence.kind === "scheduled" && !evidence.hasWaited;
  const permit = mayBeClaimed ? LONG_CLAIM : mayAwaitJob ? SLOW_JOB : permitOf(evidence, measure, isLacking);
  return {
    ...place,
    ...WEIGHTS[comparison],
    isProof: measure.isSometimes || isProof(evidence, measure, trial, difference),
    amounts: amountsOf(evidence, measure, trial, difference),
    choices: answersFor(evidence, asked),
    ...(permit && { permit }),
  };
}

/**
 * Whether a job may still make the effect after a fault: the missing write is background work, or a row that may be the
 * stored event differs from the baseline.
 */
function awaitsJob(evidence: GroupEvidence, trial: RelatedTrial): boolean {
  const due = evidence.clean(evidence.members.filter((one) => trial.sent.includes(one)));
  if (!trial.fault || due === undefined) return false;
  return evidence.changed.some((one) => {
    const rows = one.rows ?? one;
    if (one.isEqual(trial, due) || !one.isComparable(trial, due)) return false;
    const isStored = evidence.mayBeLog(rows) || evidence.roleOf(rows).role === "log" || one.isNeverDue;
    return rows.has("late") || (isStored && !rows.isLarger(due, trial));
  });
}

/** Compares a baseline with identical baselines, because equal messages must have equal effects. */
function twinDifference(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial): Difference | null {
  const due = measure.isVarying && trial.kind === "clean" && trial.sent.length > 0 && evidence.clean(trial.sent);
  return due && measure.isComparable(due, trial) && !measure.isEqual(due, trial) ? { due, needs: "answer" } : null;
}

/** Finds the trial's difference from its baseline. A missing write does not count if `tables.sometimes` lists it. */
function unallowedDifference(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial): Difference | null {
  const isRuled = trial.kind !== "clean" || hasOneFactTwice(evidence, trial);
  const found = (isRuled ? differenceOf(evidence, measure, trial) : null) ?? twinDifference(evidence, measure, trial);
  if (!measure.isSometimes) return found;
  // `differenceOf` has already allowed the extra calls.
  if (measure.source === "call" && found === null) return null;
  // The baselines may all lack this write. The trial with the smallest amount then defines one write.
  const writers = evidence.trials.filter((one) => measure.sizeIn(one) !== 0);
  const least = writers.find((one) => !writers.some((other) => measure.isLarger(one, other)));
  if (least === undefined || !measure.isLarger(trial, least)) return null;
  if (found && measure.sizeIn(found.due) !== 0)
    return measure.isLarger(trial, found.due) ? { due: found.due, needs: "answer" } : null;
  const whole = evidence.clean(evidence.members);
  return whole && measure.sizeIn(whole) !== 0 ? null : { due: least, needs: "answer" };
}

/**
 * Classifies a difference as too much or too little. A wrong state, such as a status, is always `lacking`, because it
 * is not a quantity.
 */
function comparisonOf(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial, found: Difference): Comparison {
  const [gain, unit] = [measure.sizeIn(trial), measure.sizeIn(found.due)];
  const isAgain = trial.sent.length > found.due.sent.length && (measure.kind !== "value" || trial.kind === "at-once");
  const isState = evidence.kind === "inOrder" && !evidence.sameFacts && trial.kind !== "clean" && !trial.fault;
  return gain <= unit || (isState && !isAgain && measure.source !== "call") ? "lacking" : "surplus";
}

function amountsOf(evidence: GroupEvidence, measure: Measure, trial: RelatedTrial, { due }: Difference) {
  const { source, kind, name, place } = evidence.siteOf(measure);
  const textOf = (one: RelatedTrial): string => {
    const value = measure.valueIn(one);
    if (typeof value === "number") return `${value}${measure.has("hours") ? " hours from now" : ""}`;
    return value === undefined ? "empty" : isHashed(value) ? `a text with the hash ${value}` : `"${value}"`;
  };
  const things = source === "call" ? "calls to" : source === "read" ? "items in" : `${rowWordsOf(place)[1]} in`;
  const count = `the number of ${source === "response" ? place : plainPlaces(`${things} ${place}`)}`;
  const value = measure.has("shared")
    ? `the number of repeated values in ${measureName(evidence.siteOf(measure))}`
    : name;
  const what = { count, step: `the change of ${name}`, value }[kind];
  const isLong = trial.kind !== "clean" && due.sent.length > MEMBERS_NAMED_MAX;
  const after = isLong ? "the clean sequence" : due.sent.length === 1 ? `${due.words} alone` : due.words;
  return {
    what,
    found: textOf(trial),
    expected: textOf(due),
    sent: sentIn(trial),
    after: trial.kind === "clean" && trial.words === due.words ? "an equal trial" : after,
  };
}

function permitOf(evidence: GroupEvidence, measure: Measure, isLacking: boolean): string | undefined {
  if (measure.source !== "table")
    return measure.source === "read" ? answersFor(evidence, measure).at(-1)?.line : undefined;
  const list = measure.isVarying && isLacking ? "sometimes" : "ignore";
  return lineFor(list, evidence.group.rules, measureName(evidence.siteOf(measure)));
}
