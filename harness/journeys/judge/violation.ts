/** Step 2 of the judge: a trial violates the rule if no clean sequence has both its state and its responses. */
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { differencesFrom } from "./differences.ts";
import { explainsResponses, playsFor } from "./right-ends.ts";

/** A trial beside one clean play. */
export interface Comparison {
  readonly group: RouteGroup;
  readonly trial: RouteTrial;
  readonly clean: RouteTrial;
  readonly differences: readonly StateDifference[];
  /** The clean play accepts the same requests. */
  readonly explainsResponses: boolean;
}

/** The clean plays that may explain the trial. Only the policy can say which one is nearest. Empty: none was played. */
export function candidatesFor(group: RouteGroup, trial: RouteTrial): readonly Comparison[] {
  const plays = playsFor(group, trial);
  const fitting = plays.filter((clean) => explainsResponses(group, trial, clean));
  return (fitting.length > 0 ? fitting : plays).map((clean) => compared(group, trial, clean, fitting.length > 0));
}

export function compared(
  group: RouteGroup,
  trial: RouteTrial,
  clean: RouteTrial,
  explainsResponses: boolean,
): Comparison {
  return { group, trial, clean, differences: differencesFrom(group, trial, clean), explainsResponses };
}
