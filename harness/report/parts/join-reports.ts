/** Joins the reports of the parts of a target file, so that the usual reporters show one summary and one verdict. */

import { grouped } from "../../core/grouped.ts";
import { joinedComparison } from "../../model/run/base-comparison.ts";
import { worstOf } from "../../model/run/invariant.ts";
import { together } from "../../model/run/reconciliation.ts";
import { joinedSelection } from "../../model/target/selection.ts";
import { withFewQuestions } from "../remarks/few-questions.ts";
import { sourcesOf } from "../remarks/sources.ts";
import { omittedIn } from "../remarks/uncalled.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { testedAmong } from "../reported-route.ts";
import { resultOf } from "../reporters/failures/known-text.ts";
import type { Warning } from "../reporters/questions.ts";
import { isUnchanged } from "../reporters/selection-lines.ts";
import { joinedRoutes, withSharedTicks } from "../route-table.ts";
import { joinedSummary } from "./join-summaries.ts";
import { idIn, type JoinedReport, textsFromParts } from "./report-parts.ts";
import { isIdleShard } from "./shard-report.ts";
import type { PartFolder, PartName } from "./whole.ts";

export interface PlannedPart {
  readonly name: PartName;
  readonly folder: PartFolder;
  /** The part's report. Absent if the command ended before the part finished. */
  readonly report?: Report | undefined;
}

type TestedPart = PlannedPart & { readonly report: Report };

/**
 * Merges the reports of all parts. At least one part must have a report. `whyUntested` says why the others have none.
 */
export function joinedReport(planned: readonly PlannedPart[], whyUntested: string): JoinedReport {
  const finished = planned.flatMap(({ report, ...part }) => (report === undefined ? [] : { ...part, report }));
  const isIdle = (report: Report): boolean => isIdleShard(report) || isUnchanged(report);
  const busy = finished.filter(({ report }) => !isIdle(report));
  const parts = (busy.length > 0 ? busy : finished).map(withJoinedIds);
  const first = finished[0]?.report;
  if (first === undefined) throw new Error("a joined report needs the report of a part");
  const reports = parts.map(({ report }) => report);
  const untested = planned.filter(({ report }) => report === undefined).map(({ name }) => name);
  const resultBy = (of: (report: Report) => Report["verdict"]): Report["verdict"] =>
    worstOf([...reports.map(of), ...untested.map(() => "inconclusive" as const)]);
  const results = planned.map(({ name, folder, report }) => ({
    name,
    folder,
    result: report === undefined ? ("untested" as const) : resultOf(report),
  }));
  const base: JoinedReport = {
    ...(reports[0] ?? first),
    target: first.target,
    parts,
    whole: { result: resultBy(resultOf), parts: results },
  };
  const sum = (of: (report: Report) => number): number => reports.reduce((total, one) => total + of(one), 0);
  const notTested = untested.length === 0 ? [] : [`[${untested.join(", ")}] not tested: ${whyUntested}`];
  const summaries = planned
    .filter(({ report }) => report === undefined || busy.length === 0 || !isIdle(report))
    .map(({ name, folder, report }) => ({ name, folder, summary: report?.summary }));
  const { unresolved, ...counts } = together(parts.map(reconciliationOf));
  const routes = joinedRoutes(withSharedTicks(reports.flatMap((one) => one.routes ?? [])));
  const since = joinedSelection(finished.flatMap(({ report }) => report.since ?? []));
  const against = joinedComparison(reports.flatMap((one) => one.against ?? []));
  const { resume } = reports.find((one) => one.resume) ?? {};
  const [routeList] = finished.flatMap(({ report }) => report.routeList ?? []);
  const watched = joinedWatched(reports);
  return {
    ...base,
    verdict: resultBy(({ verdict }) => verdict),
    reasons: [...textsFromParts(base, ({ reasons }) => reasons), ...notTested],
    ...(since && { since }),
    ...(against && { against }),
    ...(routeList && { routeList }),
    summary: joinedSummary(summaries),
    routes,
    ...(reports.some((one) => one.testedRoutes !== undefined) && { testedRoutes: testedAmong(routes) }),
    ...(reports.some(({ objects }) => objects) && { objects: reports.flatMap(({ objects = [] }) => objects) }),
    ending: reports.find(({ ending }) => ending !== "done")?.ending ?? "done",
    ...(resume && { resume }),
    durationMs: sum(({ durationMs }) => durationMs),
    attempts: sum(({ attempts }) => attempts),
    watched,
    proof: reports.flatMap(({ proof = [] }) => proof),
    weakEvidence: withFewQuestions(parts.flatMap(namedWarnings), watched),
    crashes: parts.flatMap(({ folder, report: { crashes = [] } }) =>
      crashes.map((one) => ({ ...one, log: one.log && idIn(folder, one.log) })),
    ),
    notes: textsFromParts(base, ({ notes }) => notes),
    reconciliation: { ...counts, unresolved: [...unresolved] },
    scenarios: parts.flatMap(({ folder, report }) =>
      report.scenarios.map((one) => ({ ...one, id: idIn(folder, one.id) })),
    ),
    causes: reports.flatMap(({ causes = [] }) => causes),
    orders: parts.flatMap(({ folder, report }) => inFolder(folder, report.orders)),
    limits: parts.flatMap(({ folder, report }) => inFolder(folder, report.limits)),
    invariants: joinedInvariants(parts),
    ...(reports.some(({ failsOnLimits }) => failsOnLimits) && { failsOnLimits: true }),
    ...(reports.some(({ known }) => known) && {
      known: {
        result: resultBy(({ known, verdict }) => known?.result ?? verdict),
        new: parts.flatMap(({ folder, report }) => inFolder(folder, report.known?.new)),
        fixed: untested.length === 0 ? fixedInAll(reports) : [],
        ...(reports.some(({ known }) => known?.untested) && {
          untested: reports.flatMap(({ known }) => known?.untested ?? []),
        }),
        ...(reports.some(({ known }) => known?.renamed) && {
          renamed: reports.flatMap(({ known }) => known?.renamed ?? []),
        }),
        ...(reports.some(({ known }) => known?.isCoarse) && { isCoarse: true }),
      },
    }),
  };
}

/** Prefixes violation ids with the part's folder, because each part numbers its violations from 1. */
function withJoinedIds(part: TestedPart): TestedPart {
  const { folder, report } = part;
  const renamed = (violation: ReportedViolation): ReportedViolation => ({
    ...violation,
    id: idIn(folder, violation.id),
  });
  const causes = report.causes?.map((cause) => ({
    ...cause,
    violation: idIn(folder, cause.violation),
    consequences: cause.consequences.map((id) => idIn(folder, id)),
    ...(cause.recipe && { recipe: { ...cause.recipe, failure: renamed(cause.recipe.failure) } }),
  }));
  const invariants = report.invariants.map((one) => ({ ...one, violations: one.violations.map(renamed) }));
  return { ...part, report: { ...report, causes, invariants } };
}

function namedWarnings({ name, report: { weakEvidence = [] } }: TestedPart): readonly Warning[] {
  return weakEvidence
    .flatMap((one) => one.joins ?? one)
    .map((one) => ({ ...one, message: `[${name}] ${one.message}` }));
}

function inFolder<Item extends { readonly scenario: string }>(folder: string, items: readonly Item[] = []): Item[] {
  return items.map((item) => ({ ...item, scenario: idIn(folder, item.scenario) }));
}

function reconciliationOf({ folder, report: { reconciliation } }: TestedPart): Report["reconciliation"] {
  return { ...reconciliation, unresolved: inFolder(folder, reconciliation.unresolved) };
}

function joinedWatched(reports: readonly Report[]): Report["watched"] {
  const union = (name: keyof ReturnType<typeof sourcesOf>): string[] => [
    ...new Set(reports.flatMap((report) => sourcesOf(report)[name])),
  ];
  return {
    tables: union("tables"),
    dependencies: union("dependencies"),
    queries: union("queries"),
    omitted: [...new Set(reports.flatMap((report) => omittedIn(report, reports)))],
    missesWrites: reports.some(({ watched }) => watched?.missesWrites),
    rules: reports.find(({ watched }) => watched?.rules)?.watched?.rules,
    groups: reports.find(({ watched }) => watched?.groups)?.watched?.groups,
    ...(reports.every(({ watched }) => watched?.isReceiver) && { isReceiver: true }),
  };
}

type Invariant = Report["invariants"][number];

const DECIDING_FIRST = ["fail", "inconclusive", "advice", "pass", "skip"];

/**
 * Merges the results of each invariant, and keeps the worst. The level matters, because an invariant can be mandatory
 * in one part's contract and only recommended in another's.
 */
function joinedInvariants(parts: readonly TestedPart[]): Invariant[] {
  const rankOf = ({ verdict, level }: Invariant): number =>
    DECIDING_FIRST.indexOf(verdict === "fail" && level !== "must" ? "advice" : verdict);
  const all = parts.flatMap(({ folder, report }) =>
    report.invariants.map((one) => ({ ...one, violations: inFolder(folder, one.violations) })),
  );
  return [...grouped(all, ({ id }) => id).values()].map((same) => ({
    ...same.reduce((worst, one) => (rankOf(one) < rankOf(worst) ? one : worst)),
    checked: same.reduce((sum, { checked }) => sum + checked, 0),
    violationCount: same.reduce((sum, { violationCount }) => sum + violationCount, 0),
    violations: same.flatMap(({ violations }) => violations),
  }));
}

/**
 * The known failures that no part still has. A known file does not record the part, so each part without the failure
 * reports it as fixed.
 */
function fixedInAll(reports: readonly Report[]): NonNullable<Report["known"]>["fixed"] {
  const fixed = reports.flatMap(({ known }) => known?.fixed ?? []);
  return [...grouped(fixed, (defect) => JSON.stringify(defect))].flatMap(([text, [defect]]) => {
    const isSeenIn = ({ scenarios, known }: Report): boolean =>
      scenarios.some(({ id, verdict, failed }) => {
        return id === defect.scenario && (verdict === "inconclusive" || failed.includes(defect.invariant));
      }) && !known?.fixed.some((one) => JSON.stringify(one) === text);
    return reports.some(isSeenIn) ? [] : defect;
  });
}
