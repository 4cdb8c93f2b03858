/** Reads and sets the length of a list in a cell: an array of PostgreSQL, or one inside JSON. */

import { parseJson, pointerTo } from "../../../../core/json.ts";
import { withValue } from "../../../../core/payload-text.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";

/** Follows the column and the pointer of a list, and so names its length as a number of the row. */
const LENGTH = "/(length)";
const ARRAY_ITEM = /"(?:[^"\\]|\\.)*"|[^{},]+/g;

export function isLength(column: string): boolean {
  return column.endsWith(LENGTH);
}

/** The items of each list as they are stored, by the name of its length. */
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

/** `grown` is the row after a request, and shows the form of a list that does not exist yet. */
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
