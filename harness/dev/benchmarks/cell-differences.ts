/** Compares the scorecards of two runs. A faster run counts only if it has the same cells. */
import type { Report } from "../../report/report.ts";

/** The verdict of the run and of each scenario, and the state of each cell by its route and column. */
export type Cells = ReadonlyMap<string, string>;

export function cellsOf({ verdict, scenarios, routes = [] }: Pick<Report, "verdict" | "scenarios" | "routes">): Cells {
  const states = routes.flatMap(({ route, cells = [] }) =>
    cells.map(({ situation, state }) => [`${route}, ${situation}`, state] as const),
  );
  const verdicts = scenarios.map((one) => [`the scenario ${one.id}`, one.verdict] as const);
  return new Map<string, string>([["the verdict", verdict], ...verdicts, ...states]);
}

/** Returns one line for each cell that differs, such as `POST /orders, retry: pass -> fail`. */
export function cellDifferences(before: Cells, after: Cells): readonly string[] {
  const names = [...new Set([...before.keys(), ...after.keys()])];
  return names
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => `${name}: ${before.get(name) ?? "absent"} -> ${after.get(name) ?? "absent"}`);
}
