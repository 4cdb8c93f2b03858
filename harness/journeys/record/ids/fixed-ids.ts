/**
 * Detects a test with hard-coded ids, such as one that creates an order and then always pays `/orders/1`. Idemproof
 * changes the first id of each table before it records. Such a test may then still pass, although the payment never
 * runs. A false alarm costs only a second recording, so one sign of a hard-coded id is enough.
 */

import { grouped } from "../../../core/grouped.ts";
import type { Slot } from "../../../http/actions/slots.ts";
import { slotsIn } from "../../../http/actions/templates.ts";
import { isAmountSlot, likenessOf } from "../../../http/actions/value-sources.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { withoutIds } from "../../../model/target/operation.ts";
import { changedRows, tablesIn } from "../../play/state/checkpoint.ts";
import { tableOfSpreadId } from "../../play/state/spread-ids.ts";
import type { Exchanged } from "../record-test.ts";
import { storedFormsOf } from "../stored-ids.ts";
import { READS } from "../suite/ways.ts";

type Sent = Pick<Exchanged, "request" | "outcome" | "before" | "settled" | "steps">;

/** Matches a statement whose only condition compares one column with a parameter, as in `where id = $1`. */
const BY_ONE_COLUMN =
  /\bwhere \(?(?:\w+\.)*(\w+) ?= ?(?:\?|\$\d+)(?:::\w+)?\)?(?: (?:limit|for|order|returning)\b.*)?$/;

/** Explains why the test seems to use hard-coded ids. The text contains no values from requests. */
export function signOfFixedIds(all: readonly Sent[]): string | undefined {
  /** The number of rows that the test has created in each table. */
  const created = new Map<string, number>();
  const withDeletes = new Set<string>();
  const neverAccepted = [...grouped(all, ({ request }) => request.method + withoutIds(request.path)).values()]
    .filter((same) => same.every((one) => statusOf(one) >= 400 && !READS.test(one.request.method)))
    .flat();
  for (const [at, one] of all.entries()) {
    for (const [table, count] of created)
      if (sendsUsualId(one, table, count) || (!withDeletes.has(table) && missesRow(one, table)))
        return `request ${at + 1} may expect a fixed id in ${table}`;
    // A writing route that always gets an error also suggests a hard-coded id.
    // The id may be hidden inside a token, or the service may grant rights only to user 1.
    if (created.size > 0 && neverAccepted.includes(one)) return `request ${at + 1} was refused with other ids`;
    for (const { place, id, before, after } of changedRows(one.before, all[at + 1]?.before ?? one.settled)) {
      if (!after) withDeletes.add(place);
      if (!before && tableOfSpreadId(all[at + 1]?.before ?? one.settled, id) === place)
        created.set(place, (created.get(place) ?? 0) + 1);
    }
  }
  return undefined;
}

/**
 * Whether the request seems to send a hard-coded id of `table`. The test has created `count` rows there. A number is
 * suspect if one of those rows would normally have it as its id, such as 1 or 2 in an empty table. The ids of seeded
 * rows are not suspect.
 */
function sendsUsualId(one: Sent, table: string, count: number): boolean {
  const { request, before, settled, steps } = one;
  const first = before.spread?.usualFirsts.get(table) ?? 1;
  const uses = (place: string) => steps.length === 0 || steps.some(({ tables }) => tables.includes(baseNameOf(place)));
  const isSuspect = (slot: Slot, id: string): boolean => {
    const { name } = slot;
    if (!/^\d+$/.test(id) || Number(id) < first || Number(id) >= first + count) return false;
    if (isAmountSlot(slot)) return false;
    const seeded = [...tablesIn(before)].flatMap(([place, { rows, dependency }]) =>
      !dependency && rows.has(id) ? place : [],
    );
    const [own, ofSeed] = [likenessOf(name, table), Math.max(0, ...seeded.map((place) => likenessOf(name, place)))];
    if (own + ofSeed > 0) return own > ofSeed;
    if (!uses(table) || slots.some(({ value }) => tableOfSpreadId(before, value) === table)) return false;
    if (statusOf(one) >= 400) return true;
    if (READS.test(request.method)) return false;
    const written = changedRows(before, settled);
    // Assume that an update in SQLite may have matched no row, because no proxy sees its statements.
    const mayHaveMissed =
      steps.length === 0 || steps.some(({ isEmpty, tables }) => isEmpty && tables.includes(baseNameOf(table)));
    return written.length === 0 || (mayHaveMissed && written.every(({ place }) => place !== table));
  };
  const slots = slotsIn(request);
  return slots.some((slot) => storedFormsOf(slot.value).some((id) => isSuspect(slot, id)));
}

/**
 * Whether a successful request looked up a primary key in `table`, and found no row.
 * The service may have taken a hard-coded id from its configuration.
 */
function missesRow(one: Sent, table: string): boolean {
  const empty = one.steps.filter(
    ({ isEmpty, tables }) => isEmpty && String([...new Set(tables)]) === baseNameOf(table),
  );
  if (empty.length === 0 || statusOf(one) >= 400) return false;
  const key = String(tablesIn(one.before).get(table)?.key).toLowerCase();
  return empty.some(({ at }) => BY_ONE_COLUMN.exec(at.statement?.name ?? "")?.[1] === key);
}

function statusOf({ outcome }: Sent): number {
  return outcome?.kind === "responded" ? meantStatus(outcome) : 0;
}
