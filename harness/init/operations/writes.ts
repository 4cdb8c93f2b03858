/**
 * Adds the results of a short run to the proposed target file: each operation's writes, the writes that a retry
 * repeats, and open questions.
 */

import { reportOf } from "../../api/reports/run-report.ts";
import { Failure } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Proposal } from "../proposal/proposal.ts";

/** `judgement` is a `Failure` if the run did not take place. */
export function withWrites(proposal: Proposal, judgement: Judgement | Failure): Proposal {
  if (judgement instanceof Failure) return withNotes(proposal, [uncheckedBecause(judgement)]);
  const lineOf = (name = ""): string => proposal.operations.find((one) => one.name === name)?.line ?? name;
  const { findings, notes, writes, open, isWatched } = writesSeen(judgement, lineOf);
  return {
    ...withNotes(proposal, notes),
    // With several databases, `init` inspects none, but a run watches all. So the note that effects are off is dropped.
    ...(proposal.effects?.isOff && isWatched && { effects: undefined }),
    tables: { ...proposal.tables, seen: writes, open },
    findings: [...proposal.findings, ...findings.map((text) => ({ text }))],
  };
}

/** `lineOf` gives the display name of an operation, such as `POST /orders`. */
export function writesSeen(judgement: Judgement, lineOf: (name?: string) => string) {
  const { tables = [], footprints = [], warnings = [], omitted = [] } = judgement.history.watchedTables ?? {};
  const { verdict, reasons, invariants } = reportOf(judgement);
  const twice = invariants.flatMap(({ violations }) => violations.filter(({ harm }) => harm === "twice"));
  // A warning about both a duplicate and a loss may only mean that the write's role is unknown. So check that the write
  // was repeated.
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
  // Omits single columns of a key record, because they add nothing to the line about its table.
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
