/** Adds to a proposal what a short run found: what an operation writes, what its retry repeats, and what is undecided. */
import { grouped } from "../../core/grouped.ts";
import type { Proposal } from "../../detect/proposal/proposal.ts";
import type { Judgement } from "../../judge/judge.ts";
import { reportOf } from "../../report/make-report.ts";

/** A text says why there was no run. */
export function withWrites(proposal: Proposal, judgement: Judgement | string): Proposal {
  if (typeof judgement === "string") return withNotes(proposal, [uncheckedBecause(judgement)]);
  const { tables = [], footprints = [], warnings = [], omitted = [] } = judgement.history.watchedTables ?? {};
  const { verdict, reasons, invariants } = reportOf(judgement);
  const lineOf = (name = ""): string => proposal.operations.find((one) => one.name === name)?.line ?? name;
  const twice = invariants.flatMap(({ violations }) => violations.filter(({ harm }) => harm === "twice"));
  const findings = [
    ...[...grouped(twice, ({ operation, invariant }) => `${operation} ${invariant}`).values()].map(
      ([{ operation, actual, expected }]) =>
        `${lineOf(operation)}: a retry took effect again: found ${actual}, expected ${expected}`,
    ),
    ...warnings.flatMap(({ name, harms }) =>
      harms.includes("twice") ? `a retry wrote to ${name} again, which is a defect unless it is a log` : [],
    ),
  ];
  const seen = footprints.map(({ operation, name, role, seen }) => `${lineOf(operation)}: ${name}: ${seen} (${role})`);
  const isCutShort = verdict === "inconclusive" && warnings.length === 0;
  return {
    ...withNotes(proposal, [...omitted, ...(isCutShort ? [`a short run was inconclusive: ${reasons[0]}`] : [])]),
    // Of several databases init looks at none, and a run watches all.
    ...(proposal.effects?.isOff && tables.length > 0 && { effects: undefined }),
    tables: { ...proposal.tables, seen, open: warnings },
    findings: [...proposal.findings, ...findings],
  };
}

function uncheckedBecause(reason: string): string {
  return `what a retry writes was not checked, because a short run failed: ${reason.split("\n")[0]}`;
}

function withNotes(proposal: Proposal, notes: readonly string[]): Proposal {
  return { ...proposal, notes: [...proposal.notes, ...notes] };
}
