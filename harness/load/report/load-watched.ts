/** Merges and formats the lists of tables, dependencies, and queries in which a load looked for effects. */

import { firstOfEach } from "../../core/grouped.ts";
import { shellWord } from "../../core/shell-word.ts";
import { counted } from "../../report/reporters/counted.ts";
import { isQuestion, questionLines } from "../../report/reporters/questions.ts";
import { remarkText, unjudgedRemarks, warningRemarks } from "../../report/reporters/remarks.ts";
import { namedPlaces, tablesAndFiles } from "../../report/reporters/watched-text.ts";
import type { LoadReport } from "./load-report.ts";
import { countText } from "./load-words.ts";

export type Watched = NonNullable<LoadReport["watched"]>;
export type Warning = NonNullable<LoadReport["weakEvidence"]>[number];

export const NOTHING_WATCHED: Watched = { tables: [], dependencies: [], queries: [], omitted: [] };

/** Combines what two windows or two shards watched. */
export function joinedWatched(one: Watched, other: Watched): Watched {
  const union = (list: "tables" | "dependencies" | "queries" | "omitted"): string[] => [
    ...new Set([...one[list], ...other[list]]),
  ];
  const footprints = firstOfEach(
    [...(one.footprints ?? []), ...(other.footprints ?? [])],
    ({ operation, name, role }) => `${operation} ${name} ${role}`,
  );
  const rules = one.rules ?? other.rules;
  return {
    ...(rules && { rules }),
    tables: union("tables").sort(),
    dependencies: union("dependencies"),
    queries: union("queries"),
    omitted: union("omitted"),
    ...(footprints.length > 0 && { footprints }),
  };
}

/**
 * Keeps the first warning of each kind. Questions about a loss and about a duplicate at the same place are different
 * kinds.
 */
export function joinedWarnings(all: readonly Warning[]): Warning[] {
  return firstOfEach(
    all.flatMap((one) => one.joins ?? one),
    ({ name, harms, message }) => (name === undefined ? message.replaceAll(/\d+|(?<=\w)s\b/g, "") : `${name} ${harms}`),
  );
}

/** Short names of what the load watched, for the headline: for example `2 tables`, `stripe`, `the effects query`. */
export function placesOf({ tables: all, dependencies, queries }: Watched): readonly string[] {
  const [tables, files] = tablesAndFiles(all);
  const named = counted(tables.length, "table");
  return [
    ...(tables.length > 0 ? [named] : []),
    ...(files.length > 0 ? ["files"] : []),
    ...dependencies,
    ...queries.map((name) => `the ${name} query`),
  ];
}

/** The lines below the headline that say what the load watched. Empty if that was not recorded. */
export function watchedLines({ watched, watching }: LoadReport): readonly string[] {
  if (watched === undefined) return [];
  const places = namedPlaces(watched);
  const [tables, files] = tablesAndFiles(watched.tables);
  const took =
    tables.length === 0 && files.length > 0 ? "changes of files took" : "changed rows took a database session";
  const seconds = ((watching?.readMs ?? 0) / 1000).toFixed(1);
  return [
    places.length > 0 ? `watched ${places.join("; ")}` : "watched no effects: this load judged responses only",
    ...(watching?.changes
      ? [
          `watching may lower the capacity: reading ${countText(watching.changes)} ${took} up to ${seconds} s. --no-watch measures without it`,
        ]
      : []),
  ];
}

/**
 * Lists what was not checked, the warnings, and each open question with the target file settings that would answer it.
 */
export function doubtLines(report: LoadReport): readonly string[] {
  const { watched, weakEvidence = [] } = report;
  return [
    ...[
      ...(watched?.omitted ?? []).map((text) => ({ kind: "unwatched", text }) as const),
      ...unjudgedRemarks({ ...(watched && { watched }) }).slice(0, 1),
      ...warningRemarks(report),
    ].map(remarkText),
    ...weakEvidence.filter(isQuestion).flatMap((one) => questionLines(one)),
    ...defaultLimitLines(report),
  ];
}

/**
 * Explains why a load passes although a step missed a default limit. Ignores the steps of a search, which exceeds
 * limits on purpose.
 */
function defaultLimitLines({ steps, thresholds, result }: LoadReport): readonly string[] {
  const isDefault = (limit: string | undefined): boolean =>
    limit !== undefined && thresholds.every(({ text }) => text !== limit);
  const limit = steps.find(({ kind, keepsUp, missed }) => kind === "rate" && keepsUp && isDefault(missed))?.missed;
  if (limit === undefined || result !== "pass") return [];
  return [`${limit} is a default limit, which does not fail a load. To enforce it: --threshold ${shellWord(limit)}`];
}
