/** Reads and sets the length of a list in a cell: an array of PostgreSQL, or one inside JSON. */

import { parseJson, pointerTo } from "../../../../core/json.ts";
import { withValue } from "../../../../core/payload-text.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";

/** The suffix that turns the path of a list into the name of its length, such as `tags/(length)`. */
export const LENGTH = "/(length)";
const ARRAY_ITEM = /"(?:[^"\\]|\\.)*"|[^{},]+/g;

export function isLength(column: string): boolean {
  return column.endsWith(LENGTH);
}

/** Returns the items of each list that a row stores. The keys of the map look like `tags/(length)`. */
export function listsOf(row: Row = {}): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(row).flatMap(([column, text]) => {
      if (text === null || !/^[[{]/.test(text)) return [];
      return isSqlArray(text)
        ? [[column + LENGTH, text.match(ARRAY_ITEM) ?? []] as const]
        : listsIn(parseJson(text), column);
    }),
  );
}

/** The lists that an update has made longer. */
export function grownLists({ before, after }: ChangedRow): ReadonlyMap<string, readonly string[]> {
  const old = listsOf(before);
  return new Map([...listsOf(before && after)].filter(([name, items]) => items.length > (old.get(name)?.length ?? 0)));
}

/**
 * Returns the column value of `row` with the list `name` set to `items`. `grown` is the same row after a request has
 * added an item. `grown` shows whether the list is an SQL array or JSON, because the list may still be null in `row`.
 */
export function withItems(row: Row, grown: Row, name: string, items: readonly string[]): Row {
  const [column = "", pointer = ""] = name.slice(0, -LENGTH.length).split(/(\/.*)/s);
  if (isSqlArray(grown[column] ?? "")) return { [column]: `{${items}}` };
  return { [column]: pointer ? withValue(row[column] ?? "{}", pointer, parseJson(`[${items}]`)) : `[${items}]` };
}

function isSqlArray(text: string): boolean {
  return /^\{.*\}$/s.test(text) && parseJson(text) === undefined;
}

function listsIn(value: unknown, name: string): readonly (readonly [string, readonly string[]])[] {
  if (Array.isArray(value)) return [[name + LENGTH, value.map((item) => JSON.stringify(item))]];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => listsIn(inner, name + pointerTo(key)));
}
