/**
 * Builds the plan step for groups of related messages. The runner creates the actual trials, because it knows each
 * group's messages.
 */
import { GROUP_SCENARIOS } from "../../../model/run/related.ts";
import type { Need, PlanContext, Scenario, Step } from "../../../model/run/scenario.ts";
import type { GroupKind } from "../../../model/target/related.ts";
import { isQuick } from "../quick-run.ts";

/**
 * Limits for the number of bursts per race. A few are enough, because the interleaving search finds races between
 * statements.
 */
const ROUNDS = { least: 3, most: 12 };

export function groupNeed(kind: GroupKind): Need {
  const section = kind === "once" || kind === "scheduled" ? "operations" : "related";
  return {
    text: `\`${section}.*.${kind}\``,
    unmet({ groups, endpoints }) {
      if (groups?.includes(kind)) return null;
      const hasDeliveries = endpoints.some(({ delivery }) => delivery !== null);
      const skip = `the target file relates no messages (${section}.<name>.${kind})`;
      return { skip, kind: hasDeliveries ? "no-related" : "no-deliveries" };
    },
  };
}

export function groupSteps(kind: GroupKind, context: PlanContext): readonly Step[] {
  const { rounds, interleavings } = context;
  const withoutInterleavings = "skip" in interleavings ? interleavings.skip : null;
  const fitted = Math.min(Math.max(rounds, ROUNDS.least), ROUNDS.most);
  return [{ do: "related", kind, rounds: fitted, withoutInterleavings, ...(isQuick(context) && { isQuick: true }) }];
}

export function runsGroups({ id }: Scenario, kinds: readonly GroupKind[]): boolean {
  return kinds.some((kind) => GROUP_SCENARIOS[kind] === id);
}
