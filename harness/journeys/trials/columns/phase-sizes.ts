/** Size estimates and options that the phases of several columns share. */

import type { BaselineFacts, ListedPhase } from "./listed-phase.ts";

/** The estimated trials per route for a phase that applies to few routes, if we cannot predict which routes. */
export const RARE = 0.1;
export const rare = (): number => RARE;
export const always = (): boolean => true;
export const ifOnce = (size: number) => (baseline: BaselineFacts) => (baseline.isOnce ? size : 0);
export const ifKey = (size: number) => (baseline: BaselineFacts) => (baseline.hasKey ? size : 0);
export const hasJob = ({ handler }: BaselineFacts): boolean => handler.points.some(({ at }) => at.isLate);
/** Estimates a phase's size: `size` trials with `--quick`, and four times as many in a full run. */
export const scaled = (size: number) => (baseline: BaselineFacts) => (baseline.isQuick ? size : 4 * size);

/**
 * The options of the phases that explore the states of objects.
 * These phases all run on the first copy of the service, because the checkpoints of those states exist only there.
 */
export const OF_STATES = { searches: true, needsAllRoutes: true, needsFirstEnvironment: true } as const;

/**
 * Creates the phase that checks an idempotency key against its contract.
 * The phase lists no `scenarios`, because the checks apply the option `--only` themselves.
 * All checks run on one copy of the service, because the run's history may list each check only once.
 */
export function keyChecks(withFaults: boolean): Omit<ListedPhase, "title" | "situation"> {
  return {
    play: (route) => route.keyChecks.play(route, { withFaults }),
    size: ({ route }) => (route.request.key === undefined ? 0 : withFaults ? 1 : 4),
    isBasic: true,
    needsFirstEnvironment: true,
  };
}
