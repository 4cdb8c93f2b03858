/** Puts back the values that a request has used up, such as a balance, so that the request could succeed again. */

import { baseNameOf } from "../../../../model/run/writes.ts";
import { type Checkpoint, changedRows, tablesIn, withCells } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { tablesOfKey } from "./key-tables.ts";

/** An empty balance would hide a second payment, so it is topped up. A paid order must stay as it is in `paid`. */
export function topUp(route: JourneyRoute, paid: Checkpoint): Promise<void> {
  return putBack(route, (site) => (isAmount(route, site) ? route.request.before : paid));
}

export function updatesAmount(route: JourneyRoute): boolean {
  return updatesOf(route).some(({ row, columns }) => columns.some((one) => isAmount(route, `${row.place}.${one}`)));
}

/** Gives each cell that the request updates its value from an earlier checkpoint. */
export async function putBack(route: JourneyRoute, sourceOf: (site: string) => Checkpoint): Promise<void> {
  const [{ target, learnt }, updates] = [route, updatesOf(route)];
  if (updates.length === 0) return;
  await target.waits.drain(learnt.quietMs);
  await target.state.edit((now) =>
    updates.reduce((state, { row, columns }) => {
      const { place, id, before = {} } = row;
      const rowFor = (column: string) =>
        tablesIn(sourceOf(`${place}.${column}`))
          .get(place)
          ?.rows.get(id) ?? before;
      return withCells(state, row, Object.fromEntries(columns.map((one) => [one, rowFor(one)[one] ?? null])));
    }, now),
  );
}

function isAmount({ run }: JourneyRoute, site: string): boolean {
  return run.facts.evidence.numbers[site]?.isAmount === true;
}

/** The rows outside the store of keys that the request updates, each with its changed columns. */
function updatesOf(route: JourneyRoute) {
  return changedRows(route.request.before, route.request.settled).flatMap((row) => {
    const { place, table, before, after } = row;
    if (!before || !after || table.dependency || tablesOfKey(route).includes(baseNameOf(place))) return [];
    return [{ row, columns: Object.keys(after).filter((column) => before[column] !== after[column]) }];
  });
}
