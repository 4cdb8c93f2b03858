/** Makes the actions of a recording, with the evidence of its checkpoints. */

import { onceFor } from "../../core/once-for.ts";
import { actionsOf, type Exchange, type RecordedAction } from "../../http/actions/recorded-actions.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import { type ChangedRow, changedRows, holds, tablesIn } from "../play/state/checkpoint.ts";
import { cellsOf } from "../play/state/row-cells.ts";
import { tableOfSpreadId } from "../play/state/spread-ids.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import { storedFormsOf } from "./stored-ids.ts";

/** The rows that a request and its jobs have written, without masks. */
export const writtenRows = onceFor(({ before, settled }: JourneyRequest): readonly ChangedRow[] =>
  changedRows(before, settled),
);

/** `all` must have run in this order on the same stores. */
export function journeyActionsOf(all: readonly JourneyRequest[]): readonly RecordedAction[] {
  return actionsOf(all.map((one, step) => exchangeOf(one, all.slice(0, step))));
}

/** The last of these requests that has inserted the row. */
export function creatorOf(
  { place, id }: Pick<ChangedRow, "place" | "id">,
  all: readonly JourneyRequest[],
): JourneyRequest | undefined {
  return all.findLast((one) => writtenRows(one).some((row) => row.place === place && row.id === id && !row.before));
}

export function exchangeOf(one: JourneyRequest, earlier: readonly JourneyRequest[]): Exchange {
  const { request, response, route, key, before, steps, links } = one;
  const written = writtenRows(one).filter(({ table }) => table.dependency === undefined);
  const cells = written.flatMap(({ table, after = {} }) =>
    Object.entries(cellsOf(after)).map(([column, value]) => ({ table, column, value })),
  );
  const storesAs: Exchange["storesAs"] = (text) => {
    const holders = cells.filter(
      ({ value }) => value?.length === text.length && value.toLowerCase() === text.toLowerCase(),
    );
    if (holders.length === 0 || holds(before, JSON.stringify(holders[0]?.value))) return undefined;
    const isUnique = holders.some(({ table, column }) => [...table.key, ...(table.unique ?? [])].includes(column));
    return isUnique ? "unique" : "plain";
  };
  const used = new Set(steps.flatMap(({ tables }) => tables));
  const rowsWithId: Exchange["rowsWithId"] = (sent) =>
    storedFormsOf(sent).flatMap((id) => {
      // A request may store a reference to a table that it does not read. No proxy sees the reads of SQLite.
      const mayUseAny = used.size === 0 || used.has("*") || cells.some(({ value }) => value === id);
      const issuer = tableOfSpreadId(before, id);
      const mayUse = (place: string) => (issuer ? place === issuer : mayUseAny || used.has(baseNameOf(place)));
      return [...tablesIn(before)].flatMap(([place, { rows, dependency }]) => {
        if (dependency || !rows.has(id) || !mayUse(place)) return [];
        const creator = creatorOf({ place, id }, earlier);
        const isChanged = written.some((row) => row.place === place && row.id === id);
        return { table: place, createdIn: creator && earlier.indexOf(creator), isChanged, isCertain: place === issuer };
      });
    });
  return { request, response, route, key, storesAs, rowsWithId, links };
}
