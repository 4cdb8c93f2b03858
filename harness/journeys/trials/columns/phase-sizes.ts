/** Size estimates and options that the phases of several columns share. */

import type { CleanFacts, ListedPhase } from "./listed-phase.ts";

/** The estimated number of trials in a phase that applies to few routes, if the clean play does not show to which. */
export const RARE = 0.1;
export const rare = (): number => RARE;
export const always = (): boolean => true;
export const ifOnce = (size: number) => (clean: CleanFacts) => (clean.isOnce ? size : 0);
export const ifKey = (size: number) => (clean: CleanFacts) => (clean.hasKey ? size : 0);
export const hasJob = ({ handler }: CleanFacts): boolean => handler.points.some(({ at }) => at.isLate);
/** Estimates a phase's size: `size` trials with `--quick`, and four times as many in a full run. */
export const scaled = (size: number) => (clean: CleanFacts) => (clean.isQuick ? size : 4 * size);

/** The options of phases that search states. They stay in one environment, which has the search's checkpoints. */
export const OF_STATES = { searches: true, needsAllRoutes: true, needsFirstEnvironment: true } as const;

/**
 * Creates a phase for the contract checks, which apply `--only` themselves.
 * They run in one environment, because the history may list each scenario only once.
 */
export function keyChecks(withFaults: boolean): Omit<ListedPhase, "title" | "situation"> {
  return {
    play: (route) => route.keyChecks.play(route, { withFaults }),
    size: ({ route }) => (route.request.key === undefined ? 0 : withFaults ? 1 : 4),
    isBasic: true,
    needsFirstEnvironment: true,
  };
}
