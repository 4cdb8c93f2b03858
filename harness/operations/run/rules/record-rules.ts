/** Writes the results of the target file's `rules` queries into the history. */
import { hasLongLease } from "../../../model/run/retry-policy.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import type { Stage } from "../stage.ts";

export async function recordRulesAfter({ state, journal, name, now, signal }: Stage, scenario: string): Promise<void> {
  const reading = await state.rules?.afterScenario(signal);
  if (reading) journal.record({ type: "rules", at: now(), stage: name, scenario, reading });
}

/**
 * Records the final results of the rules. Call this function after all clients, jobs, and writes of the environment
 * have ended.
 */
export async function recordSettledRules(stage: Stage): Promise<void> {
  const { state, journal, name, now, signal } = stage;
  const reading = await state.rules?.settled(quietMsOf(stage), signal);
  if (reading) journal.record({ type: "rules", at: now(), stage: name, scenario: null, reading });
}

/**
 * How long a violating row must persist. A worker may pause between jobs, and the service may repair a fault's damage
 * when the lease ends.
 */
export function quietMsOf({ running, state, target: { contract } }: Stage): number {
  const { healedAt = -Infinity } = state;
  const leaseMs = contract.leaseMs === "undocumented" || hasLongLease(contract) ? 0 : contract.leaseMs;
  const repairMs = Math.max(0, healedAt + leaseMs - performance.now());
  return repairMs + Math.max(EFFECT_WITHIN_MS, 2 * (running.workers?.delayMs ?? 0));
}
