/**
 * Finds out whether a rewrite has hidden a defect. It compares cells, because the run may still fail for another
 * reason.
 */
import type { CellState } from "../../../model/run/scorecard.ts";
import type { Report } from "../../../report/report.ts";

/** The state of each cell, by its route and column. */
export type Cells = ReadonlyMap<string, CellState>;

export function cellsIn({ routes = [] }: Pick<Report, "routes">): Cells {
  return new Map(
    routes.flatMap(({ route, cells = [] }) => cells.map((one) => [`${route}: ${one.situation}`, one.state] as const)),
  );
}

/** Lists the cells that failed before a rewrite, but have a tick or count as impossible after it. */
export function falseTicks(before: Cells, after: Cells): readonly string[] {
  return [...after]
    .filter(([cell, state]) => before.get(cell) === "fail" && (state === "pass" || state === "impossible"))
    .map(([cell]) => cell);
}
