/** Finds the values that make a request refer to another row of the same table, such as another product. */
import type { UserValues } from "../../../../http/actions/action.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { isDistinct, likenessOf } from "../../../../http/actions/value-sources.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../../model/run/usual-names.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";
import { takeValues } from "../requests/client-copies.ts";
import type { Recording, UsedRow } from "./recording.ts";

/** The score of a value that certainly refers to a row. A match based only on a similar field name scores less. */
const CERTAIN = 100;

export function aimedValues(recording: Recording, action: JourneyRequest, from: UsedRow, to: UsedRow): UserValues {
  const values: UserValues = new Map();
  for (const request of [...recording.before(action), action]) {
    // If the request names both rows, as a transfer names two accounts, swap them.
    const namesBoth =
      request === action && recording.rowsOf(action).some((row) => row.place === to.place && row.id === to.id);
    for (const [old, wanted] of namesBoth ? [[to, from] as const, [from, to] as const] : [[from, to] as const])
      for (const { use, column } of usesNaming(recording, request, old)) {
        const [was, cell] = [cellOf(old, column), cellOf(wanted, column)];
        const prefix = was && use.recorded.endsWith(was) ? use.recorded.slice(0, -was.length) : "";
        if (cell) values.set(use.variable, prefix + cell);
      }
  }
  // Also use the values from the response that created the target row, such as the ids of an order's items.
  // The loop above can miss them, because the database may store them in another format.
  if (from.creator && from.creator !== to.creator && from.creator.route === to.creator?.route)
    takeValues(recording, from.creator, to.creator.response, values);
  return values;
}

/** The values of a request that identify the row, each with its column. */
export function usesNaming(recording: Recording, request: JourneyRequest, row: UsedRow) {
  const { key, unique = [], types = {} } = row.table;
  const { uses } = recording.actionOf(request);
  const named = new Map<Use, string>();
  for (const column of new Set([...key, ...Object.keys(row.before ?? {})])) {
    const cell = cellOf(row, column) ?? "";
    const isIdentity = key.includes(column) || unique.includes(column) || types[column] === "id";
    if (!isIdentity && !isDistinct(cell)) continue;
    const equal = uses.filter(({ recorded }) => storedFormsOf(recorded).includes(cell));
    const fitOf = (use: Use): number => fitOfNumber(recording, request, use, row, column);
    const [best] = equal.filter((use) => fitOf(use) > 0).sort((one, other) => fitOf(other) - fitOf(one));
    for (const use of isNumeric(cell) && !isDistinct(cell) ? (best ? [best] : []) : equal) {
      const earlier = named.get(use);
      if (!earlier || fitOf(use) > fitOfNumber(recording, request, use, row, earlier)) named.set(use, column);
    }
  }
  return [...named].map(([use, column]) => ({ use, column }));
}

/**
 * Scores how likely it is that a value in a request refers to this row. This is a guess, because a small number may
 * also be an amount, or an id in another table. Sending the request later shows whether the guess was right.
 */
function fitOfNumber(recording: Recording, request: JourneyRequest, use: Use, row: UsedRow, column: string): number {
  const { kind, name } = use.slot;
  const isKey = row.table.key.join() === column;
  const played = request.links?.get(name);
  if (played === null || (played && isKey)) return played === row.place ? CERTAIN : 0;
  if (isKey && isSpreadId(request.before, use.recorded)) return CERTAIN;
  const [source] = recording.sourcesOf(request, [use]);
  const mayBeId = kind === "path" || (kind !== "header" && !isNamedAsQuantity(name));
  const hasSameOrigin = mayBeId && source === row.creator && (isKey || source === undefined);
  return (
    10 * likenessOf(name, isKey ? `${row.place} ${column}` : column) + Number(hasSameOrigin) * (kind === "path" ? 2 : 1)
  );
}

function cellOf({ before, after }: UsedRow, column: string): string | null | undefined {
  return (before ?? after)?.[column];
}
