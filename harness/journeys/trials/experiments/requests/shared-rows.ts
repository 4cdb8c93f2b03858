/** Compares the rows that two recorded requests have written. */

import { onceFor } from "../../../../core/once-for.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

export function sharesRow(one: JourneyRequest, other: JourneyRequest): boolean {
  return [...rowsOf(one)].some((row) => rowsOf(other).has(row));
}

const rowsOf = onceFor((request: JourneyRequest): ReadonlySet<string> => {
  const places = new Set(request.changes.map(({ place }) => place));
  return new Set(writtenRows(request).flatMap(({ place, id }) => (places.has(place) ? `${place} ${id}` : [])));
});
