/** Adds to a proposal what a short run found: what an operation writes, what its retry repeats, and what is undecided. */

import { reportOf } from "../../api/reports/run-report.ts";
import { Failure } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import type { Judgement } from "../../judge/judge.ts";
import type { Proposal } from "../proposal/proposal.ts";

/** A failure says why there was no run. */
export function withWrites(proposal: Proposal, judgement: Judgement | Failure): Proposal {
  if (judgement instanceof Failure) return withNotes(proposal, [uncheckedBecause(judgement)]);
  const lineOf = (name = ""): string => proposal.operations.find((one) => one.name === name)?.line ?? name;
  const { findings, notes, writes, open, isWatched } = writesSeen(judgement, lineOf);
  return {
    ...withNotes(proposal, notes),
    // Of several databases init looks at none, and a run watches all.
    ...(proposal.effects?.isOff && isWatched && { effects: undefined }),
    tables: { ...proposal.tables, seen: writes, open },
    findings: [...proposal.findings, ...findings.map((text) => ({ text }))],
  };
}

/** `lineOf`: the words for an operation. */
export function writesSeen(judgement: Judgement, lineOf: (name?: string) => string) {
  const { tables = [], footprints = [], warnings = [], omitted = [] } = judgement.history.watchedTables ?? {};
  const { verdict, reasons, invariants } = reportOf(judgement);
  const twice = invariants.flatMap(({ violations }) => violations.filter(({ harm }) => harm === "twice"));
  // A question about both harms may only say that the role of a write is unknown.
  const isRepeated = (name: string) => judgement.history.watchedTables?.perAttempt?.includes(name);
  const findings = [
    ...[...grouped(twice, ({ operation, invariant }) => `${operation} ${invariant}`).values()].map(
      ([{ operation, actual, expected }]) =>
        `${lineOf(operation)}: a retry took effect again: found ${actual}, expected ${expected}`,
    ),
    ...warnings.flatMap(({ name, harms }) =>
      harms.includes("twice") && (!harms.includes("lost") || isRepeated(name))
        ? `a retry wrote to ${name} again, which is a defect unless it is a log`
        : [],
    ),
  ];
  // The columns of a key record say nothing that its table does not.
  const isDetail = ({ name, role }: (typeof footprints)[number]): boolean =>
    role === "key record" && footprints.some((one) => name.startsWith(`${one.name}.`));
  const seen = footprints
    .filter((one) => !isDetail(one))
    .map(({ operation, name, role, seen }) => `${lineOf(operation)}: ${name}: ${seen} (${role})`);
  const isCutShort = verdict === "inconclusive" && warnings.length === 0;
  const notes = [...omitted, ...(isCutShort ? [`a short run was inconclusive: ${reasons[0]}`] : [])];
  const roles = footprints.map(({ role }) => role);
  return { findings: [...new Set(findings)], notes, writes: seen, roles, open: warnings, isWatched: tables.length > 0 };
}

function uncheckedBecause({ headline }: Failure): string {
  return `what a retry writes was not checked, because a short run failed: ${headline}`;
}

function withNotes(proposal: Proposal, notes: readonly string[]): Proposal {
  return { ...proposal, notes: [...proposal.notes, ...notes] };
}
