/**
 * Groups violations by root cause. One defect can break several invariants in several scenarios, and two defects can do
 * the same harm. So violations share a cause if one minimised failure (recipe) covers them, or if they need the same
 * repair in the same code. A violation without a repair joins a cause that explains it and has compatible conditions.
 * Otherwise it becomes a separate cause.
 */

import { grouped } from "../../../core/grouped.ts";
import { INVARIANT_IDS } from "../../../model/run/invariant.ts";
import { HARM_IDS } from "../../../model/target/harm.ts";
import { withoutIds } from "../../../model/target/operation.ts";
import { TRIGGERS, type Trigger } from "../../../report/failures/trigger.ts";
import type { DiagnosedViolation } from "./diagnosed-violation.ts";
import { agreesWith, covers, hasSameSymptom } from "./minimised.ts";
import type { Repair } from "./repair.ts";

export interface Cause {
  /** The violation that best shows this cause. */
  readonly lead: DiagnosedViolation;
  readonly members: readonly DiagnosedViolation[];
}

/** The availability invariants. A single slow or blocked component can break them for many keys at once. */
const AVAILABILITY = [
  "duplicates-cause-no-server-error",
  "unrelated-keys-are-unaffected",
  "every-key-resolves",
  "service-recovers",
  "conflict-only-while-in-flight",
];

const OTHER_PAYLOAD = ["no-replay-across-mismatch", "every-outcome-field-is-fingerprinted"];

/** The triggers that interrupt a request. One defect usually appears under all three. */
const INTERRUPTIONS: readonly Trigger[] = ["error", "crash", "stall"];

/**
 * Groups the findings into causes. Causes that harm clients come before contract violations, and common triggers before
 * rare ones.
 */
export function causesOf(findings: readonly DiagnosedViolation[]): readonly Cause[] {
  const ofRules = findings.filter(({ violation }) => violation.rule !== undefined);
  const others = findings.filter(({ violation }) => violation.rule === undefined);
  return [...causesByRepair(others), ...causesByRule(ofRules)].sort(byLead);
}

/** Makes each user-defined rule a separate cause, because only the user knows how it relates to other violations. */
function causesByRule(findings: readonly DiagnosedViolation[]): readonly Cause[] {
  const doubtOf = ({ violation: { rule, attempts }, experiment }: DiagnosedViolation): number =>
    attempts.length === 0 ? 2 : Number(!experiment && rule?.otherScenarios !== undefined);
  const sorted = findings.toSorted((one, other) => doubtOf(one) - doubtOf(other) || byTrigger(one, other));
  return [...grouped(sorted, ({ violation }) => violation.rule?.name).values()].map((members) => ({
    lead: members[0],
    members,
  }));
}

function causesByRepair(findings: readonly DiagnosedViolation[]): readonly Cause[] {
  const clusters = yieldingToRivals(underRecipes(byKey(findings))).sort(byLead);
  const withRepair = clusters.filter(({ lead }) => lead.repair !== null);
  const groups = [...grouped(withRepair, ({ lead }) => `${lead.repair?.id} ${lead.keyLayer}`).values()].map((same) => ({
    lead: same[0].lead,
    members: same.flatMap(({ members }) => members),
  }));
  const causes = groups.filter((one) => !groups.some((other) => explains(other, one)));
  const explained = groups.filter((one) => !causes.includes(one));
  for (const cluster of [...explained, ...clusters.filter(({ lead }) => lead.repair === null)]) {
    const able = causes.filter((one) =>
      cluster.lead.repair ? explains(one, cluster) : accountsFor(one, cluster.lead),
    );
    const cause = able.find(({ lead }) => lead.invariant === cluster.lead.invariant) ?? able[0];
    if (cause === undefined) causes.push({ lead: cluster.lead, members: [...cluster.members] });
    else cause.members.push(...cluster.members);
  }
  return causes;
}

function byLead(one: Cause, other: Cause): number {
  return byKind(one.lead, other.lead) || sourcesOf(other) - sourcesOf(one) || byTrigger(one.lead, other.lead);
}

/** Counts the sources that show the harm. An example that both the database and a provider show is more convincing. */
function sourcesOf({ lead: { violation }, members }: Cause): number {
  const same = members.filter((one) => one.violation.key === violation.key && one.violation.harm === violation.harm);
  return new Set(same.map((one) => one.violation.kind.endsWith("-charge"))).size;
}

/**
 * Assigns violations to the minimised failures (recipes) that cover them. A violation with accidental timing proves no
 * second defect, so it joins a recipe with the same symptom. Recipes that pass the key check at the same statement are
 * one cause.
 */
function underRecipes(clusters: readonly Cause[]): Cause[] {
  const leads = clusters.map(({ lead }) => lead);
  const proved = leads.filter(({ experiment }) => experiment).sort(byTrigger);
  const unrepeated = leads.filter(({ isUnrepeated }) => isUnrepeated);
  const leadFor = (lead: DiagnosedViolation): DiagnosedViolation => {
    const covering = proved.find((one) => one === lead || (weightOf(one) <= weightOf(lead) && covers(one, lead)));
    if (covering !== undefined) return covering;
    const tried = unrepeated.find(
      (one) => hasSameSymptom(one, lead) && (one.scenario === lead.scenario || lead.mayBeChance),
    );
    const isChance = tried !== undefined || lead.mayBeChance;
    return proved.find((one) => isChance && hasSameSymptom(one, lead)) ?? tried ?? lead;
  };
  const firstWith = (lead: DiagnosedViolation): DiagnosedViolation =>
    proved.find(({ gap, keyLayer }) => gap !== undefined && gap === lead.gap && keyLayer === lead.keyLayer) ?? lead;
  return clusters.map(({ lead, members }) => ({ lead: firstWith(leadFor(lead)), members }));
}

/**
 * Groups violations by idempotency key, with the worst as `lead`. The others count as its symptoms, so their repairs
 * are ignored.
 */
function byKey(findings: readonly DiagnosedViolation[]): Cause[] {
  const keyOf = ({ scenario, violation }: DiagnosedViolation): string =>
    `${scenario} ${violation.key ?? violation.attempts[0]}`;
  const clusters = [...grouped(findings.toSorted(byHarm), keyOf).values()];
  return clusters
    .flatMap((all) => [...grouped(all, (one) => isApart(all[0], one)).values()])
    .map((members) => ({ lead: members[0], members }));
}

/** Keeps errors and timeouts separate from a wrong replay, which cannot cause them. */
function isApart({ invariant, violation }: DiagnosedViolation, other: DiagnosedViolation): boolean {
  const onlyLooksWrong = invariant === "replay-is-identical" && violation.harm === undefined;
  return (onlyLooksWrong || OTHER_PAYLOAD.includes(invariant)) && AVAILABILITY.includes(other.invariant);
}

function yieldingToRivals(clusters: readonly Cause[]): Cause[] {
  return clusters.map(({ lead, members }) => {
    const other = lead.rival && clusters.find((one) => one.lead.repair === lead.rival);
    return { lead: other?.lead ?? lead, members };
  });
}

/** Whether the defect of the first cause also explains `other`. The defect must have been seen in the same handler. */
function explains({ lead, members }: Cause, other: Cause): boolean {
  const reaches = ({ explains = [] }: Repair): boolean =>
    explains.some((next) => next === other.lead.repair || reaches(next));
  if (lead.repair === null || weightOf(lead) > weightOf(other.lead) || !reaches(lead.repair)) return false;
  return members.some(({ handler }) => handler === other.lead.handler);
}

/** Whether the cause also explains `other`, a violation without a repair. */
function accountsFor({ lead, members }: Cause, other: DiagnosedViolation): boolean {
  if (lead === other) return true;
  if (isApart(lead, other)) return false;
  // A cause that was not minimised must not absorb one that was.
  if (other.experiment && !lead.experiment) return false;
  if (weightOf(lead) > weightOf(other) || lead.keyLayer !== other.keyLayer) return false;
  if (other.mayBeChance && hasSameSymptom(lead, other)) return true;
  if (!agreesWith(lead, other)) return false;
  const { harm } = other.violation;
  // A race that executes twice also explains contract violations in the responses of that handler.
  const isRace = lead.violation.harm === "twice" && lead.trigger === "concurrent" && other.trigger === "concurrent";
  if (isRace && harm === undefined && lead.handler === other.handler) return true;
  const areUnavailable = AVAILABILITY.includes(lead.invariant) && AVAILABILITY.includes(other.invariant);
  if (harm === undefined)
    return (
      areUnavailable ||
      members.some(
        (one) => one.invariant === other.invariant || (one.scenario === other.scenario && one.faults.length > 0),
      )
    );
  if (harm !== lead.violation.harm && !areUnavailable) return false;
  // Equal wrong responses share one cause, regardless of what triggered the retry.
  if (harm === "wrong-answer" && withoutIds(lead.violation.actual) === withoutIds(other.violation.actual)) return true;
  // A defect that a plain retry reveals also explains failures under any other trigger.
  if (lead.trigger === "plain" || members.some(({ trigger }) => trigger === other.trigger)) return true;
  if (lead.trigger === "concurrent") return other.trigger === "stall" || other.trigger === "other-request";
  return INTERRUPTIONS.includes(lead.trigger) && INTERRUPTIONS.includes(other.trigger);
}

/**
 * Sorts the best example of a cause first. Prefers minimised failures, and then interleavings, which are reproducible
 * and show the race. Fewer context switches are easier to read.
 */
function byTrigger(one: DiagnosedViolation, other: DiagnosedViolation): number {
  return (
    byKind(one, other) ||
    Number(!one.repair) - Number(!other.repair) ||
    Number(!one.notMinimised) - Number(!other.notMinimised) ||
    Number(one.rival !== undefined) - Number(other.rival !== undefined) ||
    (one.switches ?? Number.MAX_SAFE_INTEGER) - (other.switches ?? Number.MAX_SAFE_INTEGER) ||
    one.faults.length - other.faults.length ||
    Number(!one.violation.isOfState) - Number(!other.violation.isOfState) ||
    one.violation.attempts.length - other.violation.attempts.length
  );
}

function byKind(one: DiagnosedViolation, other: DiagnosedViolation): number {
  return (
    weightOf(one) - weightOf(other) ||
    Number(!one.experiment) - Number(!other.experiment) ||
    Number(one.mayBeChance === true) - Number(other.mayBeChance === true) ||
    TRIGGERS.indexOf(one.trigger) - TRIGGERS.indexOf(other.trigger) ||
    byHarm(one, other)
  );
}

function byHarm(one: DiagnosedViolation, other: DiagnosedViolation): number {
  return (
    weightOf(one) - weightOf(other) ||
    placeIn(HARM_IDS, one.violation.harm) - placeIn(HARM_IDS, other.violation.harm) ||
    Number(isOfRefusedRetry(one)) - Number(isOfRefusedRetry(other)) ||
    placeIn(INVARIANT_IDS, one.invariant) - placeIn(INVARIANT_IDS, other.invariant)
  );
}

/**
 * Whether the rejected request is itself a plain retry. The rejection alone then shows the defect with one request
 * fewer.
 */
function isOfRefusedRetry({ invariant, ingredients }: DiagnosedViolation): boolean {
  return invariant === "original-survives-rejection" && !ingredients.includes("other-request");
}

/**
 * Ranks severity: 0 for harm, 1 for a contract violation, 2 for a recommendation. A cause never absorbs a more severe
 * violation.
 */
function weightOf({ isMust, violation }: DiagnosedViolation): number {
  return isMust ? Number(violation.harm === undefined) : 2;
}

function placeIn(list: readonly string[], item: string | undefined): number {
  return item !== undefined && list.includes(item) ? list.indexOf(item) : list.length;
}
