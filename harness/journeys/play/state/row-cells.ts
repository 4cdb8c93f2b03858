/** Flattens a stored row into cells, including the values inside its JSON columns. */
import { parseJson } from "../../../core/json.ts";
import { bodyFields, fieldText } from "../../../model/client/request-fields.ts";
import type { Row } from "../../../model/run/store-state.ts";

export const RANDOM_ID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?=\d*[a-f])[\da-f]{20,}/gi;

/** Gives each value of a JSON column its own cell, even if the JSON is nested in a string. */
export function cellsOf(row: Row): Row {
  const cells = Object.entries(row).flatMap(([column, value]) => {
    if (value === null || !/^[[{]/.test(value) || parseJson(value) === undefined) return [[column, value]];
    const fields = bodyFields(value, "");
    if (fields.has("")) return [[column, value]];
    const inner = [...fields.keys()].map((pointer) => [
      column + pointer.replace(RANDOM_ID, "*"),
      fieldText(fields, pointer),
    ]);
    return Object.entries(cellsOf(Object.fromEntries(inner)));
  });
  return Object.fromEntries(cells);
}
