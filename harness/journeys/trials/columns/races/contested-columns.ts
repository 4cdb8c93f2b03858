/** Chooses the races that run first: one for each database column that two operations both change. */

import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { UsedRow } from "../../experiments/rivals/recording.ts";
import type { Pair } from "./pairs.ts";

/**
 * Lists the database columns that both requests change, or the table if they change different columns of one row.
 * If a route races with itself, each entry also names the route. The reason is that two routes may change the same
 * column, such as a stock, and a safe race of two restocks says nothing about a race of two checkouts.
 */
export function contestedColumns(request: JourneyRequest, { other, conflicts }: Pair): readonly string[] {
  const columns = conflicts.flatMap(({ kind, sides: [ours, theirs] }) => {
    if (!ours.row || !theirs.row) return [];
    const [{ place }, changed] = [ours.row, changedIn(theirs.row)];
    // A request that saves the whole row, or a total of its columns, may undo the other's change to any column.
    if (kind === "row" && other !== request && ours.row.before && theirs.row.before)
      return [...changedIn(ours.row), ...changed].map((column) => `${place}.${column} in a shared row`);
    if (kind !== "column") return [];
    const shared = changedIn(ours.row).filter((column) => changed.includes(column));
    return shared.length > 0 ? shared.map((column) => `${place}.${column}`) : place;
  });
  return other === request ? columns.map((column) => `${column} by ${request.route}`) : columns;
}

/**
 * Runs the race of a pair of requests, unless other pairs already cover all database columns that both change.
 * If `race` returns false, the two requests did not really race, so those columns are released for the next pair.
 */
export async function raceIfFirst(
  pairsByColumn: Map<string, string>,
  { id, columns }: { readonly id: string; readonly columns: readonly string[] },
  race: () => Promise<boolean>,
): Promise<void> {
  const own = columns.filter((column) => (pairsByColumn.get(column) ?? id) === id);
  for (const column of own) pairsByColumn.set(column, id);
  if (own.length > 0 && !(await race())) for (const column of own) pairsByColumn.delete(column);
}

function changedIn({ before, after }: UsedRow): readonly string[] {
  return Object.keys({ ...before, ...after }).filter((column) => before?.[column] !== after?.[column]);
}
