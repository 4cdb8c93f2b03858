/** Finds the stored rows that a request names by an id, and aims another request at them. */

import { onceFor } from "../../../../core/once-for.ts";
import { snakeCased } from "../../../../core/snake-cased.ts";
import { changed, fieldsOf, withReplaced } from "../../../../http/actions/request/exact-request.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { isSpreadId } from "../../../play/state/spread-ids.ts";
import { DISTINCT_CHARACTERS, partsOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";

type Naming = Pick<JourneyRequest, "request" | "before" | "settled" | "reads">;

interface NamedRow {
  readonly place: string;
  /** The table and the column that hold the id. */
  readonly site: string;
  /** The id as it is stored, and as the request spells it. */
  readonly id: string;
  readonly sent: string;
  /** False if the request only reads the row. */
  readonly isChanged: boolean;
}

/** Rewrites `other` for a row that `one` names. Undefined unless they name different rows of one table. */
export function forSameRow(one: Naming, other: Naming): HttpRequest | undefined {
  const { ours, theirs } = pairsOf(one, other).find((pair) => pair.ours.id !== pair.theirs.id) ?? {};
  if (ours === undefined || theirs === undefined) return undefined;
  const sent = theirs.sent.endsWith(theirs.id) ? theirs.sent.slice(0, -theirs.id.length) + ours.id : ours.sent;
  const { request } = other;
  const segments = request.path.split(/([/?])/);
  // A small id may equal an amount, so replace it only in the path, or in a field that is named as an id.
  if (segments.includes(theirs.sent))
    return changed(request, { path: segments.with(segments.lastIndexOf(theirs.sent), sent).join("") });
  const field = partsOf(request, "").find(({ name, value }) => mayNameId(name) && value === Number(theirs.sent));
  return field?.setIn(request, Number(sent)) ?? withReplaced(request, theirs.sent, sent);
}

/** Whether both requests name one row, which at least one of them changes. */
export function nameOneRow(one: Naming, other: Naming): boolean {
  return pairsOf(one, other).some(({ ours, theirs }) => ours.id === theirs.id && (ours.isChanged || theirs.isChanged));
}

/** The cells of the stored rows that the request names and reads, each with its table and column. */
export function cellsNamedBy({ request, route, before, reads }: JourneyRequest) {
  const parts = partsOf(request, route).filter(({ place }) => place !== "header");
  const tables = [...tablesIn(before)].filter(([place]) => reads.includes(baseNameOf(place)));
  return parts.flatMap(({ place: where, name, value }) => {
    const [, noun = "/"] = /([a-z]+?)(?:s|_id)?$/.exec(snakeCased(name)) ?? [];
    const found = tables.flatMap(([place, { rows }]) =>
      storedFormsOf(String(value)).flatMap((id) => (rows.has(id) ? { place, id, row: rows.get(id) } : [])),
    );
    const named = found.filter(
      ({ place, id }) =>
        id.length >= DISTINCT_CHARACTERS || isSpreadId(before, id) || place.toLowerCase().includes(noun),
    );
    // Most tables have a row 1. Without a matching name, a small id counts if the request can mean no other row.
    const isOnlyRow =
      found.length === 1 && (where === "path" || parts.filter((one) => isNumeric(String(one.value))).length === 1);
    return (isOnlyRow ? found : named).flatMap(({ place, row = {} }) =>
      Object.entries(row).map(([column, cell]) => ({ place, column, cell })),
    );
  });
}

/** Pairs the rows of one table, first those that both requests change. */
function pairsOf(one: Naming, other: Naming) {
  const pairs = namedRows(other).flatMap((theirs) =>
    namedRows(one).flatMap((ours) => (ours.site === theirs.site ? { ours, theirs } : [])),
  );
  const changesOf = ({ ours, theirs }: (typeof pairs)[number]): number =>
    Number(ours.isChanged) + Number(theirs.isChanged);
  return pairs
    .filter((pair) => changesOf(pair) > 0 || pair.ours.id.length >= DISTINCT_CHARACTERS)
    .sort((first, second) => changesOf(second) - changesOf(first));
}

export const namedRows = onceFor(({ request, before, settled, reads }: Naming): readonly NamedRow[] => {
  const segments = request.path.split(/[/?]/);
  const values = [...fieldsOf(request).values(), ...segments];
  const spellings = new Map(values.flatMap((sent) => storedFormsOf(sent).map((id) => [id, sent] as const)));
  // A number in a text such as `note-1` must not hide the id 1.
  for (const sent of values) if (!segments.includes(spellings.get(sent) ?? "")) spellings.set(sent, sent);
  const written = changedRows(before, settled).flatMap(({ place, table, before: row = {} }) =>
    Object.entries(row).flatMap(([column, id]) => {
      const sent = id && (table.key.includes(column) || !isNumeric(id)) && spellings.get(id);
      return id && sent ? { place, site: `${place}.${column}`, id, sent, isChanged: true } : [];
    }),
  );
  const read = [...tablesIn(before)].flatMap(([place, { rows, key }]) => {
    if (!reads.includes(baseNameOf(place))) return [];
    // Most tables have a row 1, so a small id counts only after the name of its table.
    const followsName = (sent: string): boolean =>
      place.includes(segments[segments.indexOf(sent) - 1]?.replace(/s$/, "") || "/");
    return [...spellings].flatMap(([id, sent]) =>
      rows.has(id) && (id.length >= DISTINCT_CHARACTERS || isSpreadId(before, id) || followsName(sent))
        ? { place, site: `${place}.${key}`, id, sent, isChanged: false }
        : [],
    );
  });
  return [...written, ...read];
});
