/** How many server errors and timeouts each explanation excused in a run. */
import type { Judgement } from "../judge/judge.ts";
import type { Report } from "./report.ts";

/** The most frequent first. */
export function excusedIn({ scenarios }: Judgement): Pick<Report, "excused"> {
  const sums = new Map<string, number>();
  for (const [explanation, errors] of scenarios.flatMap(({ excused }) => [...excused])) {
    sums.set(explanation, (sums.get(explanation) ?? 0) + errors);
  }
  const excused = [...sums].map(([explanation, errors]) => ({ explanation, errors }));
  return excused.length === 0 ? {} : { excused: excused.sort((one, other) => other.errors - one.errors) };
}

/** One line, or none if nothing was excused. */
export function excusedLines({ excused = [] }: Report): readonly string[] {
  const counts = excused.map(({ explanation, errors }) => `${errors} ${explanation}`);
  return counts.length === 0 ? [] : [`errors excused: ${counts.join(", ")} (see docs/tolerances.md)`];
}
