/** Chooses the violations on which the next experiment is made. A good one fails by plan, and not by a slow machine. */
import { grouped } from "../../core/grouped.ts";
import type { Finding } from "./finding.ts";
import type { Cause } from "./grouping.ts";
import { hasSameSymptom } from "./minimised.ts";

/** More would leave no time to minimise one. */
const CANDIDATES_MAX = 3;
/** It only sends a request again, so it is the clearest one to run again. */
const PLAINEST_SCENARIO = "retry-after-answer";

/** The lead of the first cause that has had no experiment, and violations with its symptom from other scenarios. */
export function candidatesOf(causes: readonly Cause[]): readonly Finding[] {
  const all = causes.flatMap(({ members }) => members);
  // Another experiment on this symptom would fail as that one did.
  const vain = all.filter((one) => one.notMinimised && !all.some((two) => two.experiment && hasSameSymptom(one, two)));
  const open = causes.filter(({ lead }) => isOpen(lead) && !vain.some((one) => hasSameSymptom(one, lead)));
  if (open[0] === undefined) return [];
  const lead = plainestOf(open[0]);
  const alike = open
    .flatMap(({ members }) => members)
    .filter((one) => isOpen(one) && one.scenario !== lead.scenario && hasSameSymptom(one, lead));
  const others = [...grouped(alike.toSorted(byPlan), planOf).values()].map(([first]) => first);
  const isLeadFirst = !lead.mayBeChance || others.every(({ mayBeChance }) => mayBeChance);
  return (isLeadFirst ? [lead, ...others] : [lead, ...others].sort(byPlan)).slice(0, CANDIDATES_MAX);
}

/** A report shows the recipe, so it does not matter that the lead has fewer requests. */
function plainestOf({ lead, members }: Cause): Finding {
  const isAlike = (one: Finding): boolean =>
    isOpen(one) && hasSameSymptom(one, lead) && one.repair === lead.repair && one.trigger === lead.trigger;
  if (lead.trigger !== "plain" || lead.scenario === PLAINEST_SCENARIO) return lead;
  return members.find((one) => one.scenario === PLAINEST_SCENARIO && isAlike(one)) ?? lead;
}

function isOpen({ isMust, experiment, notMinimised }: Finding): boolean {
  return isMust && experiment === undefined && notMinimised === undefined;
}

function byPlan(one: Finding, other: Finding): number {
  return planOf(one) - planOf(other) || one.faults.length - other.faults.length;
}

/** How much of its timing the plan leaves open: 0 for requests in turn, 4 for an accident. */
function planOf({ mayBeChance, ingredients, switches, faults }: Finding): number {
  if (mayBeChance) return 4;
  if (!ingredients.includes("overlap") && !ingredients.includes("fault")) return 0;
  if (faults.some(({ operation }) => operation !== null)) return 1;
  return switches === null ? 3 : 2;
}
