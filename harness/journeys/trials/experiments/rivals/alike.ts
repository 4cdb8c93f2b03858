/** Reduces the work for bulk writes and long recordings. It skips a row or a request only if it keeps a similar one. */

import { grouped } from "../../../../core/grouped.ts";
import { implied } from "../../../../model/run/candidates.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

export const ALIKE_ROWS = implied("alike-rows", "the request changes them in the same way as an earlier row");
export const ALIKE_REQUESTS = implied(
  "alike-requests",
  "an earlier request of the route writes the same columns, in the same direction or to the same state",
);

/**
 * How many rows of a table are always kept, even if they are similar.
 * Saved failures refer to these rows by their position.
 */
const FIRST_ROWS = 8;
/**
 * A long recording is shortened by dropping similar requests. Its first `atStart` requests are always kept.
 * So are the last `before` requests that precede each new kind of request.
 */
const FIRST_REQUESTS = { atStart: 300, before: 40 };
const STATE = /^([a-z_-]+|[A-Z_]+)$/;

/** Returns the first rows of one table, and then each further row that changes in a new way. */
export function distinctRows(rows: readonly ChangedRow[]): readonly (readonly ChangedRow[])[] {
  const first = rows.slice(0, FIRST_ROWS);
  const ways = grouped(rows, ({ before, after }) =>
    before && after ? wayOf(before, after) : before ? "delete" : "insert",
  );
  return [first, [...ways.values()].flatMap(([row]) => (first.includes(row) ? [] : row))];
}

/** Drops similar requests from a long recording, because finding the ids that requests share takes quadratic time. */
export function distinctRequests(all: readonly JourneyRequest[], own?: JourneyRequest): readonly JourneyRequest[] {
  if (all.length <= FIRST_REQUESTS.atStart) return all;
  const [kept, seen] = [new Set(all.slice(0, FIRST_REQUESTS.atStart)), new Set<string>()];
  for (const [at, one] of all.entries()) {
    const updates = one.changes.flatMap(({ place, was, cells }) => (was ? `${place} ${wayOf(was, cells)}` : []));
    const ways = [one.shape, ...updates.map((update) => `${one.shape} ${update}`)];
    if (one === own || ways.some((way) => !seen.has(way)))
      for (const earlier of all.slice(Math.max(0, at - FIRST_REQUESTS.before), at + 1)) kept.add(earlier);
    for (const way of ways) seen.add(way);
  }
  return all.filter((one) => kept.has(one));
}

/**
 * Describes how a row has changed. It lists each changed column, and says whether a number rose or fell, or which new
 * status was set, such as `paid`.
 */
function wayOf(before: Row, after: Row): string {
  const ways = Object.entries(before).flatMap(([column, was]) => {
    const now = after[column];
    if (now === was) return [];
    if (isNumeric(now)) return `${column} ${Math.sign(Number(now) - Number(was))}`;
    return `${column} ${STATE.test(String(was)) && STATE.test(String(now)) ? now : ""}`;
  });
  return ways.join();
}
