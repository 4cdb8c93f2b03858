/** Flattens a stored row into cells, including the values inside its JSON columns. */
import { parseJson } from "../../../core/json.ts";
import { onceForText } from "../../../core/once-for.ts";
import { bodyFields, fieldText } from "../../../model/client/request-fields.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";

/** Gives each value of a JSON column its own cell, even if the JSON is nested in a string. */
export function cellsOf(row: Row): Row {
  if (!Object.values(row).some(mayBeJson)) return row;
  const cells: (readonly [string, string | null])[] = [];
  for (const [column, value] of Object.entries(row)) {
    const inner = value !== null && mayBeJson(value) ? cellsInJson(value) : null;
    if (inner === null) cells.push([column, value]);
    else for (const [pointer, text] of inner) cells.push([column + pointer, text]);
  }
  return Object.fromEntries(cells);
}

function mayBeJson(value: string | null): boolean {
  return value !== null && /^[[{]/.test(value);
}

/** The values by their pointers. Null: the text stays one cell. */
const cellsInJson = onceForText((text): readonly (readonly [string, string | null])[] | null => {
  if (parseJson(text) === undefined) return null;
  const fields = bodyFields(text, "");
  if (fields.has("")) return null;
  const inner = [...fields.keys()].map((pointer) => [pointer.replace(RANDOM_ID, "*"), fieldText(fields, pointer)]);
  return Object.entries(cellsOf(Object.fromEntries(inner)));
});
