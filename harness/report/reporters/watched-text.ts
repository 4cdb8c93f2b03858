/** Describes the tables, files, and dependencies in which a run looked for effects. A pass covers only those. */

import { isKeylessRun } from "../parts/report-parts.ts";
import { sourcesOf } from "../remarks/sources.ts";
import type { Report } from "../report.ts";
import { fewNames } from "./few-names.ts";
import { singleQuestions } from "./questions.ts";

export const TABLES_NAMED_MAX = 6;
const FILE = /^file:/;

/** Returns a text such as `watched the tables orders, users; calls to stripe, mail`. */
export function watchedText(report: Report): string {
  if (selectedNoRoute(report)) return "watched no effects, because --since selected no route";
  const candidates = candidatesIn(report);
  if (placesIn(report).length === 0 && candidates.length > 0)
    return `watched ${fewNames(candidates, TABLES_NAMED_MAX)}, which may be the effect`;
  if (isResponsesOnly(report) && report.ending === "interrupted")
    return "read no effects: a run reads the tables that it watches at its end, and this one was interrupted";
  if (isResponsesOnly(report) && hasRunOutOfTime(report))
    return "read no effects, because the time of --budget was over";
  return isResponsesOnly(report)
    ? "watched no effects: this run judged responses only, so it can miss a duplicate effect"
    : `watched ${placesIn(report).join("; ")}`;
}

export function isResponsesOnly(report: Report): boolean {
  return placesIn(report).length === 0 && candidatesIn(report).length === 0;
}

/** Whether `--since` has selected no route. The report may still have questions about new code that never ran. */
export function selectedNoRoute({ since, scenarios, ending }: Report): boolean {
  return since !== undefined && scenarios.length === 0 && ending === "done";
}

/** Whether the time budget ran out before any scenario finished. */
export function hasRunOutOfTime({ scenarios }: Report): boolean {
  return scenarios.length > 0 && scenarios.every(({ skipKind }) => skipKind === "no-time");
}

/**
 * The writes that open questions ask about. Empty unless the run is inconclusive, because a passing run has not judged
 * them.
 */
function candidatesIn({ verdict, watched, weakEvidence }: Report): readonly string[] {
  const isUnclear = (name: string) => watched?.footprints?.some((one) => one.name === name && one.role === "unclear");
  const names = singleQuestions(weakEvidence).flatMap(({ name }) => name ?? []);
  return verdict === "inconclusive" ? [...new Set(names.filter(isUnclear))] : [];
}

function placesIn(report: Report): readonly string[] {
  if (report.starts !== undefined) return report.books.effects ? ["the effects in the mock API"] : [];
  const { source } = report.recipe ?? {};
  if (source?.kind === "direct" && source.effects && report.books.effects) return [`the list ${source.effects}`];
  const groups = report.watched?.groups ?? [];
  const reads = groups.filter(({ hasRead }) => hasRead).map(({ name }) => `the read request of ${name}`);
  const sources = sourcesOf(report);
  const tables = isKeylessRun(report) ? writtenFirst(sources.tables, report) : sources.tables;
  return [...namedPlaces({ ...sources, tables }), ...reads];
}

/** Sorts written tables first, because a group watches all tables of the database and the line names only a few. */
function writtenFirst(tables: readonly string[], { watched }: Report): string[] {
  const places = (watched?.footprints ?? []).map(({ name }) => `${name}.`);
  const isWritten = (table: string): boolean => places.some((place) => place.startsWith(`${table}.`));
  return [...tables.filter(isWritten), ...tables.filter((table) => !isWritten(table))];
}

/** Splits a report's `tables` into tables and files, and removes the `file:` prefix. */
export function tablesAndFiles(all: readonly string[]): readonly [tables: readonly string[], files: readonly string[]] {
  return [
    all.filter((name) => !FILE.test(name)),
    all.flatMap((name) => (FILE.test(name) ? name.replace(FILE, "") : [])),
  ];
}

export function namedPlaces({ tables: all, dependencies, queries }: ReturnType<typeof sourcesOf>): readonly string[] {
  const [tables, files] = tablesAndFiles(all);
  return [
    ...(tables.length > 0 ? [`the table${tables.length > 1 ? "s" : ""} ${fewNames(tables, TABLES_NAMED_MAX)}`] : []),
    ...(files.length > 0
      ? [files.length > TABLES_NAMED_MAX ? `${files.length} files` : `the files ${files.join(", ")}`]
      : []),
    ...(dependencies.length > 0 ? [`calls to ${dependencies.join(", ")}`] : []),
    ...queries.map((name) => `the ${name} query`),
  ];
}
