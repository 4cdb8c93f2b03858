/** Brings a file of known failures up to date with a run. What that run did not test stays in the file. */

import { placeOfWrong } from "../model/run/wrong-place.ts";
import { fixedPartsOf, knownFileOf } from "./known.ts";
import { checkedIn, isTestedIn } from "./known-defects.ts";
import type { KnownFailure, KnownFile } from "./known-file.ts";
import { routesToday, withRenames } from "./known-renames.ts";
import { decidedIn, sidesOf } from "./known-trials.ts";
import type { Report } from "./report.ts";

export interface UpdatedKnown {
  readonly file: KnownFile;
  /** The old entries that the run tested and did not reproduce, split into one entry per scenario. */
  readonly fixed: readonly KnownFailure[];
  /** The old entries that the run did not test, or that another failure hides. */
  readonly untested: readonly KnownFailure[];
}

/**
 * `reports` has the reports of all parts. `others` lists the target's other files of known failures, whose entries are
 * not duplicated.
 */
export function updatedKnown(
  saved: KnownFile | undefined,
  reports: readonly Report[],
  others: readonly KnownFile[] = [],
): UpdatedKnown {
  const [old] = withRenames(saved ? [saved] : [], reports.flatMap(routesToday)).files;
  const now = knownFileOf(reports);
  const entries = (old?.failures ?? []).flatMap((one) => one.scenarios.map((id) => ({ ...one, scenarios: [id] })));
  const testersOf = (entry: KnownFailure) => reports.filter((report) => isTestedBy(report, entry));
  const isFixed = (entry: KnownFailure): boolean =>
    testersOf(entry).length > 0 && testersOf(entry).every((report) => fixedPartsOf(entry, report).length > 0);
  const notRun = entries.filter((entry) => testersOf(entry).length === 0);
  // An entry that names no operation may belong to an operation that `--route` excluded.
  const mayBeLeftOut = ({ operation, invariant }: KnownFailure): boolean =>
    operation === undefined && notRun.some((one) => one.invariant === invariant);
  const fixed = entries.filter((entry) => isFixed(entry) && !mayBeLeftOut(entry));
  const kept = entries
    .filter((entry) => !fixed.includes(entry))
    .flatMap((entry) => (notRun.includes(entry) ? entry : restOf(entry, now.failures, reports)));
  const elsewhere = others.flatMap(({ failures }) => failures.flatMap(sidesOf));
  const found = now.failures
    .filter((one) => !elsewhere.some((other) => includes(other, one)))
    .flatMap((one) => [
      one,
      ...entries.flatMap((then) => (then.note && succeeds(one, then) ? { ...one, note: then.note } : [])),
    ]);
  const file = knownFileOf([{ ...now, failures: found }, ...(old ? [{ ...old, failures: kept }] : [])]);
  const routes = [...file.failures, ...elsewhere].map(({ operation }) => operation);
  const tried = Object.entries(file.tried).filter(([route]) => routes.includes(route));
  const checked = reports.flatMap((report) => checkedIn(report).scenarios);
  const isDecided = (id: string): boolean => checked.includes(id) && !now.inconclusive.scenarios.includes(id);
  const { scenarios, reasons } = file.inconclusive;
  return {
    file: {
      ...file,
      tried: Object.fromEntries(tried),
      routes: { ...file.routes, ...now.routes },
      inconclusive: { scenarios: scenarios.filter((id) => !isDecided(id)), reasons },
    },
    fixed,
    untested: notRun,
  };
}

function isTestedBy(report: Report, entry: KnownFailure): boolean {
  const { invariant, operation, scenarios, trials } = entry;
  const [scenario = ""] = scenarios;
  const isDecided = trials === undefined || openTrialsOf(entry, [report]).length < trials.length;
  return isDecided && isTestedIn(report, { invariant, scenario, operation });
}

/** The part of an old entry that the new entries do not replace. */
function restOf(entry: KnownFailure, found: readonly KnownFailure[], reports: readonly Report[]): KnownFailure | [] {
  if (entry.trials === undefined) {
    const isSharpened = entry.operation !== undefined && found.some((one) => one.trials && succeeds(one, entry));
    return isSharpened ? [] : entry;
  }
  const trials = openTrialsOf(entry, reports);
  return trials.length === 0 ? [] : { ...entry, trials };
}

function openTrialsOf(entry: KnownFailure, reports: readonly Report[]): string[] {
  const decided = reports.flatMap((report) => decidedIn(report, entry));
  return (entry.trials ?? []).filter((trial) => !decided.includes(trial));
}

/** Whether the new entry describes the same failure as the old one, and so inherits its note. */
function succeeds(now: KnownFailure, then: KnownFailure): boolean {
  return sidesOf(now).some((side) => succeedsOnRoute(side, then));
}

function succeedsOnRoute(now: KnownFailure, then: KnownFailure): boolean {
  if (now.invariant !== then.invariant || now.operation !== then.operation) return false;
  if (then.trials) return then.trials.some((name) => now.trials?.includes(name));
  const places = [now.place, ...(now.wrong ?? []).map(placeOfWrong)];
  const hasCause = then.cause === undefined || then.cause === now.cause;
  return (
    hasCause &&
    (then.place === undefined || places.includes(then.place)) &&
    (now.trials !== undefined || now.harm === then.harm)
  );
}

function includes(whole: KnownFailure, part: KnownFailure): boolean {
  const hasAll = (field: "trials" | "wrong" | "columns" | "scenarios") =>
    (part[field] ?? []).every((one) => whole[field]?.includes(one));
  const hasHarm = hasAll("wrong") && (whole.columns === undefined || hasAll("columns"));
  return succeeds(part, whole) && hasAll("trials") && hasHarm && hasAll("scenarios");
}
