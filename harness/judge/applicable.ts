/** The groups of related messages have invariants of their own, and only the owner's rules apply to them too. */
import type { RunFacts } from "../model/run/event.ts";
import type { History } from "../model/run/history.ts";
import type { Invariant, InvariantId } from "../model/run/invariant.ts";
import { GROUP_SCENARIOS } from "../model/run/related.ts";

const OF_GROUPS: readonly string[] = [
  "same-fact-counts-once",
  "any-order-same-state",
  "equal-times-same-state",
] satisfies readonly InvariantId[];

export const UNTESTED_ORDER =
  "an old message after newer ones took effect once, but no two were about one object (related.<name>.inOrder)";

export function invariantsOfRun(run: RunFacts | null, invariants: readonly Invariant[]): readonly Invariant[] {
  return invariants.filter(({ id }) =>
    id === "owner-rules-hold" ? run?.rules !== undefined : OF_GROUPS.includes(id) === (run?.isRelated ?? false),
  );
}

/** Why a scenario without a violation is still no pass, or null. Messages about different objects have no order to keep. */
export function untestedOrder({ run, scenario }: History): string | null {
  return scenario.id === GROUP_SCENARIOS.inOrder && run.lacksOrder ? UNTESTED_ORDER : null;
}
