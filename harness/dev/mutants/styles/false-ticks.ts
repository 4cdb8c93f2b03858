/**
 * Finds out whether Idemproof misses a known defect after a harmless rewrite of the service. It compares the scorecards
 * from before and after the rewrite, cell by cell. The overall verdict is not enough, because the run may still fail
 * for another reason.
 */
import type { CellState } from "../../../model/run/scorecard.ts";
import type { Report } from "../../../report/report.ts";

/** The result of each scorecard cell, such as `pass`. A key is a route and a column, as in `POST /orders: retry`. */
export type Cells = ReadonlyMap<string, CellState>;

export function cellsIn({ routes = [] }: Pick<Report, "routes">): Cells {
  return new Map(
    routes.flatMap(({ route, cells = [] }) => cells.map((one) => [`${route}: ${one.situation}`, one.state] as const)),
  );
}

/** Lists the scorecard cells that failed before the service was rewritten, but now pass or count as impossible. */
export function falseTicks(before: Cells, after: Cells): readonly string[] {
  return [...after]
    .filter(([cell, state]) => before.get(cell) === "fail" && (state === "pass" || state === "impossible"))
    .map(([cell]) => cell);
}
