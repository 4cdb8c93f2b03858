/** Chooses the violations to minimise next. Prefers those that a plan caused to those that a slow machine caused. */
import { firstOfEach } from "../../../core/grouped.ts";
import type { DiagnosedViolation } from "./diagnosed-violation.ts";
import type { Cause } from "./grouping.ts";
import { hasSameSymptom } from "./minimised.ts";

/** Trying more candidates would leave no time to minimise one. */
const CANDIDATES_MAX = 3;
/** This scenario only resends a request, so its failures are the easiest to understand. */
const PLAINEST_SCENARIO = "retry-after-answer";

/**
 * The main violation of the first cause that has not been minimised, plus violations with the same symptom from other
 * scenarios.
 */
export function candidatesOf(causes: readonly Cause[]): readonly DiagnosedViolation[] {
  const all = causes.flatMap(({ members }) => members);
  // Skips symptoms that could not be minimised before, because another try would fail too.
  const vain = all.filter((one) => one.notMinimised && !all.some((two) => two.experiment && hasSameSymptom(one, two)));
  const open = causes.filter(({ lead }) => isOpen(lead) && !vain.some((one) => hasSameSymptom(one, lead)));
  if (open[0] === undefined) return [];
  const lead = plainestOf(open[0]);
  const alike = open
    .flatMap(({ members }) => members)
    .filter((one) => isOpen(one) && one.scenario !== lead.scenario && hasSameSymptom(one, lead));
  const others = firstOfEach(alike.toSorted(byPlan), planOf);
  const isLeadFirst = !lead.mayBeChance || others.every(({ mayBeChance }) => mayBeChance);
  return (isLeadFirst ? [lead, ...others] : [lead, ...others].sort(byPlan)).slice(0, CANDIDATES_MAX);
}

/**
 * Prefers a violation from the simplest scenario, even if it has more requests. The report shows only the minimised
 * steps.
 */
function plainestOf({ lead, members }: Cause): DiagnosedViolation {
  const isAlike = (one: DiagnosedViolation): boolean =>
    isOpen(one) && hasSameSymptom(one, lead) && one.repair === lead.repair && one.trigger === lead.trigger;
  if (lead.trigger !== "plain" || lead.scenario === PLAINEST_SCENARIO) return lead;
  return members.find((one) => one.scenario === PLAINEST_SCENARIO && isAlike(one)) ?? lead;
}

function isOpen({ isMust, experiment, notMinimised }: DiagnosedViolation): boolean {
  return isMust && experiment === undefined && notMinimised === undefined;
}

function byPlan(one: DiagnosedViolation, other: DiagnosedViolation): number {
  return planOf(one) - planOf(other) || one.faults.length - other.faults.length;
}

/** Ranks how much the failure depends on timing: from 0 for sequential requests to 4 for an accident. */
function planOf({ mayBeChance, ingredients, switches, faults }: DiagnosedViolation): number {
  if (mayBeChance) return 4;
  if (!ingredients.includes("overlap") && !ingredients.includes("fault")) return 0;
  if (faults.some(({ operation }) => operation !== null)) return 1;
  return switches === null ? 3 : 2;
}
