/**
 * One defect breaks several invariants, in several scenarios. This puts violations together that have one cause, so that a
 * reader sees one entry, led by the worst harm and proved by the simplest scenario that shows it.
 */

import { INVARIANT_IDS } from "../model/run/invariant.ts";
import { HARM_IDS, type Harm } from "../model/target/harm.ts";

/** A violation as the report lists it. */
export interface Accusation {
  readonly id: string;
  readonly invariant: string;
  readonly scenario: string;
  readonly key: string | null;
  readonly attempts: readonly string[];
  readonly harm: Harm | null;
  /** The scenario strikes with faults, which makes its story longer. */
  readonly hasFaults: boolean;
  /** An order of statements shows it, which repeats every time and names what raced. */
  readonly order?: { readonly switches: number; readonly number: number } | undefined;
  /** Attempts that were refused or got no answer. They make the story longer too. */
  readonly detours: number;
}

export interface Cause {
  readonly harm: Harm | null;
  /** The violation that shows it best. */
  readonly lead: Accusation;
  /** What else follows from it. */
  readonly consequences: readonly Accusation[];
}

/** Invariants that one slow or blocked part of a service breaks for many keys at once. */
const AVAILABILITY = [
  "duplicates-cause-no-server-error",
  "unrelated-keys-are-unaffected",
  "every-key-resolves",
  "conflict-only-while-in-flight",
];

export function causesOf(accusations: readonly Accusation[]): readonly Cause[] {
  const clusters = sharingEvidence(accusations).map(led);
  const causes: { lead: Accusation; members: Accusation[] }[] = [];
  for (const { lead, members } of clusters.sort((one, other) => compare(one.lead, other.lead))) {
    const known = causes.find((cause) => isSameCause(cause, lead));
    if (known === undefined) causes.push({ lead, members: [...members] });
    else known.members.push(...members);
  }
  return causes.map(({ members }) => {
    const { lead } = led(members);
    return { harm: lead.harm, lead, consequences: members.filter((one) => one !== lead) };
  });
}

/** Violations about one key, or proved by one attempt, in one scenario. */
function sharingEvidence(accusations: readonly Accusation[]): readonly (readonly Accusation[])[] {
  const clusters: { names: Set<string>; members: Accusation[] }[] = [];
  for (const one of accusations) {
    const names = new Set([...(one.key === null ? [] : [`${one.scenario} ${one.key}`]), ...one.attempts]);
    const touching = clusters.filter((cluster) => [...names].some((name) => cluster.names.has(name)));
    const merged = { names, members: [one] };
    for (const cluster of touching) {
      for (const name of cluster.names) merged.names.add(name);
      merged.members.unshift(...cluster.members);
      clusters.splice(clusters.indexOf(cluster), 1);
    }
    clusters.push(merged);
  }
  return clusters.map(({ members }) => members);
}

function led(members: readonly Accusation[]): { readonly lead: Accusation; readonly members: readonly Accusation[] } {
  const [lead] = [...members].sort(compare);
  if (lead === undefined) throw new Error("a cause has at least one violation");
  return { lead, members };
}

function isSameCause(
  { lead, members }: { lead: Accusation; members: readonly Accusation[] },
  other: Accusation,
): boolean {
  if (lead.invariant === other.invariant || (lead.harm !== null && lead.harm === other.harm)) return true;
  if (AVAILABILITY.includes(lead.invariant) && AVAILABILITY.includes(other.invariant)) return true;
  // Elsewhere this broken promise was a consequence of the harm.
  return other.harm === null && members.some(({ invariant }) => invariant === other.invariant);
}

/** The worst harm first, then the promise that the report lists first, then the simplest scenario. */
function compare(one: Accusation, other: Accusation): number {
  return (
    rankOf(one.harm) - rankOf(other.harm) ||
    placeOf(one.invariant) - placeOf(other.invariant) ||
    lengthOf(one) - lengthOf(other) ||
    Number(one.hasFaults) - Number(other.hasFaults) ||
    one.detours - other.detours ||
    one.attempts.length - other.attempts.length
  );
}

/** The order with the fewest switches is the easiest to read. */
function lengthOf({ order }: Accusation): number {
  return order === undefined ? Number.MAX_SAFE_INTEGER : order.switches * 1_000_000 + order.number;
}

function rankOf(harm: Harm | null): number {
  return harm === null ? HARM_IDS.length : HARM_IDS.indexOf(harm);
}

function placeOf(invariant: string): number {
  const ids: readonly string[] = INVARIANT_IDS;
  const place = ids.indexOf(invariant);
  return place < 0 ? INVARIANT_IDS.length : place;
}
