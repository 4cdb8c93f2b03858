/** What is wrong, in the order in which people should read it: harm, then broken promises, then recommendations. */
import { HARMS } from "../../model/target/harm.ts";
import type { Report, ReportedViolation } from "../report.ts";

export interface ToldCause {
  /** The harm, or the promise that was broken. */
  readonly title: string;
  readonly lead: ReportedViolation;
  /** Further violations with this cause. */
  readonly others: readonly ReportedViolation[];
  /** Reported, but it does not fail the run. */
  readonly isAdvice: boolean;
}

export function toldCauses(report: Report): readonly ToldCause[] {
  const byId = new Map(report.invariants.flatMap(({ violations }) => violations.map((one) => [one.id, one] as const)));
  const invariants = new Map(report.invariants.map((one) => [one.id, one]));
  const causes = report.causes ?? byInvariant(report);
  const told = causes.flatMap(({ harm, violation, consequences }): ToldCause[] => {
    const lead = byId.get(violation);
    const invariant = lead && invariants.get(lead.invariant);
    if (lead === undefined || invariant === undefined) return [];
    return [
      {
        title: harm === undefined ? invariant.statement : sentence(HARMS[harm]),
        lead,
        others: consequences.flatMap((id) => byId.get(id) ?? []),
        isAdvice: invariant.level !== "must",
      },
    ];
  });
  return [...told.filter(({ isAdvice }) => !isAdvice), ...told.filter(({ isAdvice }) => isAdvice)];
}

/** Reports of the first release know no causes. */
function byInvariant({ invariants }: Report): NonNullable<Report["causes"]> {
  return invariants.flatMap(({ violations: [first, ...others] }) =>
    first === undefined ? [] : [{ violation: first.id, consequences: others.map(({ id }) => id) }],
  );
}

/** The line that permits the behaviour, as advice; empty if there is none. */
export function permitText({ permit }: ReportedViolation): string {
  return permit === undefined ? "" : `if your API means this, set ${permit} in the target file`;
}

export function limitText({ says, source, count, scenario }: NonNullable<Report["limits"]>[number]): string {
  return `"${says}" (${source}): seen ${count} ${count === 1 ? "time" : "times"}, first in ${scenario}`;
}

function sentence(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1);
}
