/** Chooses the violations on which the next experiment is made. A good one fails by plan, and not by a slow machine. */
import { grouped } from "../../core/grouped.ts";
import type { Finding } from "./finding.ts";
import type { Cause } from "./grouping.ts";
import { hasSameSymptom } from "./minimised.ts";

/** More would leave no time to minimise one. */
const CANDIDATES_MAX = 3;

/** The lead of the first cause that has had no experiment, and violations with its symptom from other scenarios. */
export function candidatesOf(causes: readonly Cause[]): readonly Finding[] {
  const all = causes.flatMap(({ members }) => members);
  // Another experiment on this symptom would fail as that one did.
  const vain = all.filter((one) => one.notMinimised && !all.some((two) => two.experiment && hasSameSymptom(one, two)));
  const open = causes.filter(({ lead }) => isOpen(lead) && !vain.some((one) => hasSameSymptom(one, lead)));
  const lead = open[0]?.lead;
  if (lead === undefined) return [];
  const alike = open
    .flatMap(({ members }) => members)
    .filter((one) => isOpen(one) && one.scenario !== lead.scenario && hasSameSymptom(one, lead));
  const others = [...grouped(alike.toSorted(byPlan), planOf).values()].map(([first]) => first);
  const isLeadFirst = !lead.mayBeChance || others.every(({ mayBeChance }) => mayBeChance);
  return (isLeadFirst ? [lead, ...others] : [lead, ...others].sort(byPlan)).slice(0, CANDIDATES_MAX);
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
