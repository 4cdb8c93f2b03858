/** Finds the stored rows that a request is about: those that it names, and those whose state it changes. */

import { byRanks } from "../../../../core/by-ranks.ts";
import { grouped } from "../../../../core/grouped.ts";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { isDistinct, likenessOf } from "../../../../http/actions/value-sources.ts";
import { hasText } from "../../../../model/run/row-search.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row, TableState } from "../../../../model/run/store-state.ts";
import { isNamedAsQuantity } from "../../../../model/run/usual-names.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { tablesIn } from "../../../play/state/checkpoint.ts";
import { creatorOf, writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { type Recording, recordingOf } from "../rivals/recording.ts";

export interface Subject {
  readonly place: string;
  readonly id: string;
  readonly table: TableState;
  readonly cells: Row;
  /** The request that inserted the row. Undefined for seed data. */
  readonly creator: JourneyRequest | undefined;
  /** The values of the request that name the row, each with its column. */
  readonly naming: readonly { readonly use: Use; readonly column: string }[];
}

/** Lists the rows that a request is about, at most one per table. For a transfer, it takes the account that pays. */
export function subjectsOf(route: JourneyRoute, request: JourneyRequest): readonly Subject[] {
  const recording = recordingOf(route);
  const { changes, cellChanges, moves } = effectsOf(route, request);
  const named = recording.actionOf(request).uses.flatMap((use) => {
    const found = use.slot.kind === "header" ? undefined : rowNamedBy(recording, request, use);
    return found ? { ...found.row, naming: [{ use, column: found.column }] } : [];
  });
  const changed = writtenRows(request).flatMap(({ place, id, table, before }) => {
    const isOnly = changes.filter((one) => one.place === place).length === 1;
    const hasSum = named.length === 0 && moves.some(({ pattern }) => pattern.place === place);
    const isSubject = isOnly && (hasSum || cellChanges.some((one) => one.place === place));
    return before && isSubject ? { place, id, table, cells: before, naming: [] } : [];
  });
  const lowered = writtenRows(request).filter(isLowered);
  return [...grouped([...named, ...changed], ({ place }) => place).values()].map((rows) => {
    const row = rows.find(({ place, id }) => lowered.some((one) => one.place === place && one.id === id)) ?? rows[0];
    const naming = rows.flatMap((one) => (one.id === row.id ? one.naming : []));
    return { ...row, naming, creator: creatorOf(row, recording.before(request)) };
  });
}

export function isSameSubject(one: Subject | undefined, other: Subject | undefined): boolean {
  return one?.place === other?.place && one?.id === other?.id && one?.creator === other?.creator;
}

/**
 * Finds the row that a value in the request refers to. A small id such as 1 exists in most tables. So prefer the table
 * whose insert returned that id, then a table named like the field, then the first table that the request uses.
 */
function rowNamedBy(recording: Recording, request: JourneyRequest, use: Use) {
  const { slot, recorded } = use;
  // Find the request that returned this value. Skip requests of the same route, which only echo what they were sent.
  const source = recording.sourcesOf(request, [use]).find((one) => one.route !== request.route);
  const used = [
    ...request.steps.flatMap(({ at, tables }) => (at.isLate ? [] : tables)),
    ...writtenRows(request).map(({ place }) => baseNameOf(place)),
  ];
  const isSmall = isNumeric(recorded) && !isDistinct(recorded);
  const isReference = writtenRows(request).some(({ table: { types = {} }, after = {} }) =>
    Object.keys(types).some((column) => types[column] === "id" && after[column] === recorded),
  );
  const ranked = rowsWith(request, source, recorded, used).flatMap((found) => {
    const { place } = found.row;
    const played = request.links?.get(slot.name);
    if (played !== undefined) return played === place ? { found, ranks: [] } : [];
    const isOfSource = source !== undefined && creatorOf(found.row, [source]) !== undefined;
    const likeness = likenessOf(slot.name, place);
    const mayBeId = slot.kind === "path" || (isReference && !isNamedAsQuantity(slot.name));
    const at = used.indexOf(baseNameOf(place));
    if (!isOfSource && likeness === 0 && (isSmall ? !mayBeId || at < 0 : at < 0 && !isDistinct(recorded))) return [];
    const isReferrer = found.row.table.key.join() !== found.column;
    return { found, ranks: [Number(isReferrer), Number(!isOfSource), -likeness, at < 0 ? used.length : at] };
  });
  return ranked.sort((one, other) => byRanks(one.ranks, other.ranks))[0]?.found;
}

/** The rows that have this value as their key, in a unique column, or as a long id such as that of a provider. */
function rowsWith(request: JourneyRequest, source: JourneyRequest | undefined, value: string, used: readonly string[]) {
  const forms = storedFormsOf(value);
  const written = [request, source ?? request].flatMap(writtenRows);
  return [...tablesIn(request.before)].flatMap(([place, table]) => {
    if (table.dependency) return [];
    const { rows, key, unique = [] } = table;
    const found = (id: string, column: string) => ({ row: { place, id, table, cells: rows.get(id) ?? {} }, column });
    const byKey = forms.find((one) => key.length === 1 && rows.has(one));
    if (byKey !== undefined) return found(byKey, key.join());
    if (isNumeric(value) && !isDistinct(value)) return [];
    const mayScan = unique.length > 0 && used.includes(baseNameOf(place)) && hasText(rows, JSON.stringify(value));
    const ids = mayScan ? [...rows.keys()] : written.flatMap((one) => (one.place === place ? one.id : []));
    const matches = [...new Set(ids)].flatMap((id) => {
      const cells = rows.get(id) ?? {};
      const column = (isDistinct(value) ? Object.keys(cells) : unique).find((one) => forms.includes(cells[one] ?? ""));
      return column === undefined ? [] : found(id, column);
    });
    return matches.length === 1 ? matches : [];
  });
}

export function isLowered({ before = {}, after = {} }: ChangedRow): boolean {
  return Object.keys(after).some((column) => Number(after[column]) < Number(before[column]));
}
