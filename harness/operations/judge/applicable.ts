/**
 * Selects the invariants that apply to a run. Groups of related messages have their own invariants, and share only the
 * user-defined rules with other runs.
 */

import type { RunFacts } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import type { Invariant, InvariantId } from "../../model/run/invariant.ts";
import { GROUP_SCENARIOS } from "../../model/run/related.ts";
import type { GroupKind } from "../../model/target/related.ts";
import { AT_ANY_LOAD } from "./overload.ts";

const OF_MESSAGES: readonly InvariantId[] = ["same-fact-counts-once", "any-order-same-state", "equal-times-same-state"];
const OF_GROUPS: Readonly<Partial<Record<GroupKind, readonly string[]>>> = {
  same: OF_MESSAGES,
  inOrder: OF_MESSAGES,
  once: ["once-per-object"],
  scheduled: ["each-item-once"],
  race: ["race-ends-as-sequence"],
} satisfies Record<Exclude<GroupKind, "journey">, readonly InvariantId[]>;

export const UNTESTED_ORDER =
  "an old message after newer ones took effect once, but no two were about one object (related.<name>.inOrder)";

export function invariantsOfRun(run: RunFacts | null, invariants: readonly Invariant[]): readonly Invariant[] {
  const own = (run?.groupKinds ?? ["same"]).flatMap((kind) => OF_GROUPS[kind] ?? []);
  const endpoints = Object.values(run?.endpoints ?? {});
  const isKeylessLoad = endpoints.length > 0 && endpoints.every(({ keylessContract }) => keylessContract);
  return invariants.filter(({ id }) => {
    if (id === "owner-rules-hold") return run?.rules !== undefined;
    if (id === "failure-is-refunded") return endpoints.some(({ isCompensated }) => isCompensated);
    if (isKeylessLoad) return AT_ANY_LOAD.includes(id);
    return run?.isRelated ? own.includes(id) : !Object.values(OF_GROUPS).flat().includes(id);
  });
}

/**
 * Why a scenario cannot pass although it has no violation, or null. Messages about different objects do not test
 * ordering.
 */
export function untestedOrder({ run, scenario }: History): string | null {
  return scenario.id === GROUP_SCENARIOS.inOrder && run.lacksOrder ? UNTESTED_ORDER : null;
}
