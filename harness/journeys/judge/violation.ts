/**
 * Step 2 of the judge: pairs a trial with its baselines.
 * The trial is a violation if no baseline matches both its state and its responses.
 */

import { batchOf } from "../../model/run/batch.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { siteOfDifference } from "../../model/run/state-changes.ts";
import { brokenReferences } from "./broken-references.ts";
import { differencesFrom, isListedIn } from "./differences.ts";
import { explainsResponses, playsFor } from "./right-ends.ts";

/** The comparison of a trial with one fault-free baseline. */
export interface Comparison {
  readonly group: RouteGroup;
  readonly trial: RouteTrial;
  readonly clean: RouteTrial;
  readonly differences: readonly StateDifference[];
  /** Whether the baseline accepts the same requests as the trial did. */
  readonly explainsResponses: boolean;
}

/**
 * Compares the trial with each baseline that may explain it. The caller picks the closest.
 * Empty if no such baseline was run.
 */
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
  const ofValues = differencesFrom(group, trial, clean);
  const sites = ofValues.map(siteOfDifference);
  const isNew = (one: StateDifference) =>
    !sites.includes(siteOfDifference(one)) && !isListedIn(group.rules.ignore, one);
  const batch = batchOf(trial);
  const differences = batch
    ? ofValues.filter(({ change }) => batch.places.includes(change.place))
    : [...ofValues, ...brokenReferences(group, trial, clean).filter(isNew)];
  return { group, trial, clean, differences, explainsResponses };
}
