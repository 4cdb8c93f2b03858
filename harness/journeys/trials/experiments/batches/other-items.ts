/** Makes further items for a batch. They are guesses, and only an experiment shows which of them are new operations. */

import { bodyTextOf, exactRequest } from "../../../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { clientIdsOf, freshId, isNamedAsId, isRandom } from "../../../record/identity/client-ids.ts";
import { DISTINCT_CHARACTERS, partsOf, withId } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/** Each guess costs a play. */
const LIMITS = { fields: 6, rows: 3 };

/** Guesses items like this one, the most likely first: with new ids, for another stored row, or with one other value. */
export function itemsLike(request: JourneyRequest, item: string): readonly string[] {
  const alone = asRequest(item);
  const fields = partsOf(alone, "")
    .filter(({ value }) => typeof value !== "boolean")
    .slice(0, LIMITS.fields);
  return [
    newIdsIn(request, item).reduce((copy, id) => withId(copy, id, freshId(id)), alone),
    ...fields.flatMap((field) => storedIdsLike(request, String(field.value)).map((id) => withId(alone, field, id))),
    ...fields.map((field) => withId(alone, field, freshId(field))),
  ].map(asItem);
}

/** Whether the client has clearly made up an id for the item. The id of a product is in the stores before the request. */
export function hasOwnId(request: JourneyRequest, item: string): boolean {
  return newIdsIn(request, item).some((id) => isRandom(id) || isNamedAsId(id));
}

/** Copies of the item, each with one of its numbers doubled. */
export function doubledItems(item: string): readonly string[] {
  const alone = asRequest(item);
  const fields = partsOf(alone, "");
  // A single value is the id.
  const numbers = fields.length > 1 ? fields.filter(({ value }) => typeof value === "number") : [];
  return numbers.slice(0, LIMITS.fields).map(({ value, setIn }) => asItem(setIn(alone, 2 * Number(value))));
}

function newIdsIn({ before }: JourneyRequest, item: string) {
  return clientIdsOf({ request: asRequest(item), route: "", before });
}

/** The ids of the latest rows beside the one that has this id. Most tables have a row 1, so that must be a changed one. */
function storedIdsLike({ before, settled }: JourneyRequest, id: string): readonly string[] {
  const changed = changedRows(before, settled).flatMap((row) => (row.id === id ? row.place : []));
  return [...tablesIn(before)]
    .filter(([place, { rows }]) => rows.has(id) && (id.length >= DISTINCT_CHARACTERS || changed.includes(place)))
    .flatMap(([, { rows }]) => [...rows.keys()].slice(-LIMITS.rows));
}

/** The brackets make a field of a plain id too. */
function asRequest(item: string): HttpRequest {
  return exactRequest("POST", "/", [["content-type", "application/json"]], Buffer.from(`[${item}]`));
}

function asItem(request: HttpRequest): string {
  return bodyTextOf(request).slice(1, -1);
}
