/**
 * A target file has up to four parts: client requests, deliveries, groups of related messages, and journeys. Each run
 * tests one part.
 */
import { groupOutlinesOf, groupsIn } from "../model/target/related.ts";
import type { Setup } from "../model/target/setup.ts";
import type { Delivery, DescribedTarget, TargetFile } from "../model/target/target.ts";
import { describesRequests } from "../model/target/untested.ts";
import { operationsOf, withDeliveries } from "./deliveries.ts";
import { isOnlyMember, setupOfDelivery, wholeSetupOf } from "./related-groups.ts";

export const PARTS = ["operations", "deliveries", "related", "journeys"] as const;
export type Part = (typeof PARTS)[number];

export type FilePart = Pick<
  DescribedTarget,
  "file" | "alsoHas" | "hasGroups" | "hasJourneys" | "isRelated" | "onlyMembers" | "sharesEffects"
> & {
  /** Set if the file also has operations, and the setup of the deliveries is sent in the same way as they are. */
  readonly setsUpAsClient?: boolean;
};

export function partsIn({ journeys, ...whole }: TargetFile, written: unknown): readonly Part[] {
  const has = {
    operations: Object.keys(whole.operations).some((name) => !isOnlyMember(written, name)),
    deliveries: Object.keys(deliveriesAlone(whole)).length > 0,
    // Stripe's mock sends webhooks only for the payments of described requests.
    related: groupOutlinesOf(whole).length > 0 && (journeys === undefined || describesRequests(whole)),
    journeys: journeys !== undefined,
  };
  return PARTS.filter((part) => has[part]);
}

/**
 * Extracts the part `asked`, or by default the file's first part. `written` is the file before defaults were applied,
 * and shows whether its author chose a contract.
 */
export function partOf({ journeys, ...whole }: TargetFile, written: unknown, asked: Part | null): FilePart {
  const operations = Object.entries(whole.operations).filter(([name]) => !isOnlyMember(written, name));
  const deliveries = deliveriesAlone(whole);
  const parts = partsIn({ journeys, ...whole }, written);
  const part = parts.find((one) => one === asked) ?? parts[0];
  const later = asked === null ? parts.slice(1) : [];
  const others = {
    ...(later.includes("deliveries") && { alsoHas: "deliveries" as const }),
    ...(later.includes("related") && { hasGroups: true as const }),
    ...(later.includes("journeys") && { hasJourneys: true as const }),
  };
  const name = part === parts[0] ? whole.name : `${whole.name}-${part}`;
  if (part === "journeys") {
    const { deliveries: _, related: __, records: ___, ...shared } = whole;
    const callers = { anyone: { headers: {} } };
    return { file: { ...shared, name, callers, operations: {}, journeys } };
  }
  if (part === "related") {
    const alone = [...operations.map(([one]) => one), ...Object.keys(deliveries)];
    const file = { ...withGroups(whole), name };
    const onlyMembers = Object.keys(file.operations).filter((one) => !alone.includes(one));
    return { file, isRelated: true, onlyMembers, ...others };
  }
  if (part !== "deliveries") {
    const { deliveries: _, ...file } = whole;
    return { file: { ...file, operations: Object.fromEntries(operations) }, ...others };
  }
  if (Object.keys(whole.operations).length === 0)
    return { file: withDeliveries(whole, deliveries, written), ...others };
  // The file's callers, contract, and key records describe its operations. Deliveries need the callers and the contract
  // only for a setup.
  const { callers, records: _, ...shared } = whole;
  const hasSetup = Object.values(deliveries).some(({ setup }) => setup !== undefined);
  const first = hasSetup ? Object.fromEntries(Object.entries(callers).slice(0, 1)) : { anyone: { headers: {} } };
  const file = withDeliveries({ ...shared, name, callers: withoutOthers(first), contract: {} }, deliveries, null);
  return { file, ...others, setsUpAsClient: hasSetup, ...(operations.length > 0 && { sharesEffects: true }) };
}

function withoutOthers(callers: TargetFile["callers"]): TargetFile["callers"] {
  return Object.fromEntries(Object.entries(callers).map(([name, { also: _, ...caller }]) => [name, caller]));
}

/** The deliveries that can be tested alone, each with the setup of its group. */
function deliveriesAlone(whole: TargetFile): Readonly<Record<string, Delivery>> {
  const entries = Object.entries(whole.deliveries ?? {}).flatMap(([name, delivery]) => {
    const setup = setupOfDelivery(whole, name) as Setup | null;
    if (setup === null) return [];
    return [[name, Object.keys(setup).length > 0 ? { ...delivery, setup } : delivery] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * Turns every member into an operation, so that its secrets are found. Removes `pending`, because groups wait for jobs
 * themselves.
 */
function withGroups(whole: TargetFile): TargetFile {
  const { records: _, ...file } = whole;
  const all = Object.entries({ ...operationsOf(whole.deliveries ?? {}), ...whole.operations });
  const groups = groupsIn(whole);
  const related = Object.entries(groups).map(([name, group]) => [
    name,
    { ...group, setup: wholeSetupOf({ ...whole, related: groups }, name) },
  ]);
  return {
    ...file,
    operations: Object.fromEntries(all.map(([name, { pending: __, ...operation }]) => [name, operation])),
    related: Object.fromEntries(related),
  };
}
