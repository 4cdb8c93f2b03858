/** The causes of a failed run as the report lists them: harm first, and each with the violation that shows it best. */

import { type Accusation, causesOf } from "../judge/causes.ts";
import type { Judgement } from "../judge/judge.ts";
import type { History } from "../model/run/history.ts";
import type { Report, ReportedViolation } from "./report.ts";

export type ReportedCause = NonNullable<Report["causes"]>[number];
type ReportedLimit = NonNullable<Report["limits"]>[number];

export function reportedCauses(
  violations: readonly ReportedViolation[],
  scenarios: ReadonlyMap<string, History>,
): readonly ReportedCause[] {
  const accusations = violations.map(
    ({ id, invariant, scenario, key, attempts, witnesses, order, harm = null }): Accusation => ({
      id,
      invariant,
      scenario,
      key,
      attempts,
      harm,
      order,
      hasFaults: (scenarios.get(scenario)?.faults.length ?? 0) > 0,
      detours: witnesses.filter(({ outcome }) => !outcome.startsWith("2")).length,
    }),
  );
  return causesOf(accusations).map(({ harm, lead, consequences }) => ({
    ...(harm !== null && { harm }),
    violation: lead.id,
    consequences: consequences.map(({ id }) => id),
  }));
}

/** Documented harms that were seen, each limit once. */
export function reportedLimits({ scenarios }: Judgement): readonly ReportedLimit[] {
  const seen = new Map<string, ReportedLimit>();
  for (const { history, findings } of scenarios) {
    for (const { violation, limit } of findings.flatMap(({ limited }) => limited)) {
      const id = JSON.stringify(limit);
      const known = seen.get(id);
      const first = { ...limit, count: 0, scenario: history.scenario.id, message: violation.message };
      seen.set(id, { ...(known ?? first), count: (known?.count ?? 0) + 1 });
    }
  }
  return [...seen.values()];
}
