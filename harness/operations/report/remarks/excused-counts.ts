/** Counts the server errors and timeouts that did not fail the run, by explanation, such as an injected fault. */

import type { Judgement } from "../../../model/judging/judgement.ts";
import type { Report } from "../../../report/report.ts";

/** Returns the counts, most frequent first. */
export function excusedIn({ scenarios }: Judgement): Pick<Report, "excused"> {
  const sums = new Map<string, number>();
  for (const [explanation, errors] of scenarios.flatMap(({ excused }) => [...excused])) {
    sums.set(explanation, (sums.get(explanation) ?? 0) + errors);
  }
  const excused = [...sums].map(([explanation, errors]) => ({ explanation, errors }));
  return excused.length === 0 ? {} : { excused: excused.sort((one, other) => other.errors - one.errors) };
}
