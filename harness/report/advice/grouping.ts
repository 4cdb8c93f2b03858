/**
 * Groups violations into causes. One defect can break several invariants in several scenarios, and two defects can do
 * the same harm. So violations have the same cause if they need the same repair. A violation without a repair joins a
 * cause that explains it, or becomes a cause of its own.
 */

import { grouped } from "../../core/grouped.ts";
import { INVARIANT_IDS, type Violation } from "../../model/run/invariant.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { withoutIds } from "../../model/target/operation.ts";
import { TRIGGERS, type Trigger } from "../trigger.ts";
import type { Diagnosis } from "./diagnosis.ts";
import type { Repair } from "./repair.ts";

export interface Finding extends Diagnosis {
  readonly invariant: string;
  /** A violation of this invariant fails the run. */
  readonly isMust: boolean;
  readonly scenario: string;
  readonly violation: Violation;
  /** The number of switches in the interleaving that shows it. Null: no interleaving shows it. */
  readonly switches: number | null;
}

export interface Cause {
  /** The violation that shows it best. */
  readonly lead: Finding;
  readonly members: readonly Finding[];
}

/** Invariants that one slow or blocked part of a service breaks for many keys at once. */
const AVAILABILITY = [
  "duplicates-cause-no-server-error",
  "unrelated-keys-are-unaffected",
  "every-key-resolves",
  "service-recovers",
  "conflict-only-while-in-flight",
];

/** Each of these interrupts a request, so one defect usually shows under all of them. */
const INTERRUPTIONS: readonly Trigger[] = ["error", "crash", "stall"];

/** Sorts harm before broken promises, and the most common trigger first. */
export function causesOf(findings: readonly Finding[]): readonly Cause[] {
  const clusters = yieldingToRivals(byKey(findings)).sort((one, other) => byTrigger(one.lead, other.lead));
  const proven = [...grouped(clusters, ({ lead }) => lead.repair).values()].map(([{ lead }]) => lead);
  const roots = proven.filter((lead) => lead.repair !== null && !proven.some((other) => explains(other, lead)));
  const causes = roots.map((lead): { lead: Finding; members: Finding[] } => ({ lead, members: [] }));
  const diagnosedFirst = clusters.toSorted((one, other) => Number(!one.lead.repair) - Number(!other.lead.repair));
  for (const { lead, members } of diagnosedFirst) {
    const cause = causes.find((one) => accountsFor(one, lead));
    if (cause === undefined) causes.push({ lead, members: [...members] });
    else cause.members.push(...members);
  }
  return causes.sort((one, other) => byTrigger(one.lead, other.lead));
}

/** The worst violation of a key represents it. The others are its symptoms, so their repairs are ignored. */
function byKey(findings: readonly Finding[]): Cause[] {
  const keyOf = ({ scenario, violation }: Finding): string => `${scenario} ${violation.key ?? violation.attempts[0]}`;
  return [...grouped(findings.toSorted(byHarm), keyOf).values()].map((members) => ({ lead: members[0], members }));
}

function yieldingToRivals(clusters: readonly Cause[]): Cause[] {
  return clusters.map(({ lead, members }) => {
    const other = lead.rival && clusters.find((one) => one.lead.repair === lead.rival);
    return { lead: other?.lead ?? lead, members };
  });
}

function explains(one: Finding, other: Finding): boolean {
  const reaches = ({ explains = [] }: Repair): boolean =>
    explains.some((next) => next === other.repair || reaches(next));
  return one.repair !== null && weightOf(one) <= weightOf(other) && reaches(one.repair);
}

function accountsFor({ lead, members }: Cause, other: Finding): boolean {
  if (weightOf(lead) > weightOf(other)) return false;
  if (other.repair !== null) return lead.repair === other.repair || explains(lead, other);
  const { harm } = other.violation;
  const areUnavailable = AVAILABILITY.includes(lead.invariant) && AVAILABILITY.includes(other.invariant);
  if (harm === undefined)
    return (
      areUnavailable ||
      members.some(
        (one) => one.invariant === other.invariant || (one.scenario === other.scenario && one.faults.length > 0),
      )
    );
  if (harm !== lead.violation.harm && !areUnavailable) return false;
  // The same wrong response has one cause, whatever led to the retry.
  if (harm === "wrong-answer" && withoutIds(lead.violation.actual) === withoutIds(other.violation.actual)) return true;
  // What fails for a plain retry fails under every other trigger too.
  if (lead.trigger === "plain" || members.some(({ trigger }) => trigger === other.trigger)) return true;
  if (lead.trigger === "concurrent") return other.trigger === "stall" || other.trigger === "other-request";
  return INTERRUPTIONS.includes(lead.trigger) && INTERRUPTIONS.includes(other.trigger);
}

/**
 * Prefers an interleaving, because it is reproducible and shows what raced. The one with the fewest switches is the
 * easiest to read.
 */
function byTrigger(one: Finding, other: Finding): number {
  return (
    weightOf(one) - weightOf(other) ||
    TRIGGERS.indexOf(one.trigger) - TRIGGERS.indexOf(other.trigger) ||
    byHarm(one, other) ||
    Number(!one.repair) - Number(!other.repair) ||
    Number(one.rival !== undefined) - Number(other.rival !== undefined) ||
    (one.switches ?? Number.MAX_SAFE_INTEGER) - (other.switches ?? Number.MAX_SAFE_INTEGER) ||
    one.faults.length - other.faults.length ||
    one.violation.attempts.length - other.violation.attempts.length
  );
}

function byHarm(one: Finding, other: Finding): number {
  return (
    weightOf(one) - weightOf(other) ||
    placeIn(HARM_IDS, one.violation.harm) - placeIn(HARM_IDS, other.violation.harm) ||
    placeIn(INVARIANT_IDS, one.invariant) - placeIn(INVARIANT_IDS, other.invariant)
  );
}

/** 0: harm. 1: a broken promise. 2: a recommendation. A cause never hides a violation that is more serious. */
function weightOf({ isMust, violation }: Finding): number {
  return isMust ? Number(violation.harm === undefined) : 2;
}

function placeIn(list: readonly string[], item: string | undefined): number {
  return item !== undefined && list.includes(item) ? list.indexOf(item) : list.length;
}
