/** How the requests of a load have ended. */
import type { Table } from "../../../report/reporters/table.ts";
import type { LoadFigures } from "../load-report.ts";
import { countOf, NOTHING } from "../load-words.ts";

/** One row for each part of a load, and one column for each status. Empty if no statuses were recorded. */
export function statusTable(kind: string, parts: readonly (readonly [string, Pick<LoadFigures, "statuses">])[]): Table {
  const names = [...new Set(parts.flatMap(([, { statuses = {} }]) => Object.keys(statuses)))].sort();
  if (names.length === 0) return [];
  const cellOf = (count: number | undefined): string => (count === undefined ? NOTHING : countOf(count));
  return [
    [kind, ...names],
    ...parts.map(([name, { statuses }]) => [name, ...names.map((one) => cellOf(statuses?.[one]))]),
  ];
}
