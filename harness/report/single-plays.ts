/**
 * A trial that ends wrong beside a confirmed failure may be played only once. This file finds the failure that such a
 * trial belongs to. `accept` saves the trial with that failure alone, and the report names it if that failure does not
 * explain it.
 */
import type { Report, ReportedViolation } from "./report.ts";
import type { ReportedTrial } from "./reported-route.ts";

export interface SinglePlay {
  readonly trial: ReportedTrial;
  readonly owner: ReportedViolation;
  /** It has the circumstance of its owner, and no further harm. */
  readonly isExplained: boolean;
}

export function singlePlaysIn({ invariants, routes = [] }: Report): readonly SinglePlay[] {
  const violations = invariants.flatMap((one) => one.violations).filter(({ route }) => route?.identity?.wrong);
  return routes.flatMap(({ route: name, trials = [] }) =>
    trials.flatMap((trial): SinglePlay | [] => {
      if (trial.wrong === undefined) return [];
      const alike = violations.filter(({ route }) => route?.name === name && route.identity?.family === trial.family);
      const withHarm = alike.filter(({ route }) => hasHarmOf(trial, route?.identity));
      const cause = withHarm.find(({ route }) => route?.identity?.circumstance === trial.circumstance);
      const owner = cause ?? withHarm[0] ?? alike[0];
      return owner ? { trial, owner, isExplained: cause !== undefined } : [];
    }),
  );
}

function hasHarmOf(trial: ReportedTrial, failure: ReportedTrial | undefined): boolean {
  return (["wrong", "columns"] as const).every((field) =>
    (trial[field] ?? []).every((one) => failure?.[field]?.includes(one)),
  );
}
