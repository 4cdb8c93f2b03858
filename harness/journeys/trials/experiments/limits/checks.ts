/** Decides from a request's statements whether it may check a number that another request changes. */

import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import { whereClauseOf } from "../../../../model/text/sql.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { hasQuery, hidesReads } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import type { Changes, Move } from "./moves.ts";

type Steps = readonly ObservedStep[];

/**
 * Whether the second of two requests may check a value that the first changes, such as a balance.
 * `steps` are the second request's statements, and `move` is the first request's change.
 */
export function mayCheck(steps: Steps, move: Move, changes: Changes): boolean {
  const { kind, row, step, theirStep } = move;
  if (step * theirStep < 0) return false;
  if (isTotalled(steps, move)) return true;
  if (kind === "cell") {
    const ofTable = changes.theirs.filter(({ place }) => place === row.place);
    return ofTable.length > 0 ? ofTable.some(({ id }) => id === row.id) : mayReadNumbers(steps, row.place);
  }
  const own = on(steps, row.place);
  const lists = own.filter((one) => isQuery(one) && !filtersBy(one, namesOf(row, changes)));
  // A query may notice an updated row if it filters by a changed column, as when it lists the active devices.
  if (row.before)
    return lists.some((one) => mayShow(one, move) && whereClauseOf(textOf(one)).split(/\W+/).some(isChangedIn(row)));
  if (steps.some(hidesReads)) return true;
  const queries = own.filter(isQuery);
  if (queries.length > 0 && !queries.some((one) => mayShow(one, move))) return false;
  // A query can lead to a refusal only if it runs before the request's last commit or other permanent effect.
  const end = steps.findLastIndex(({ at, isDurable }) => isDurable && !at.isLate);
  return isOpaque(steps) || (own[0] !== undefined && looks(own[0])) || lists.some((one) => steps.indexOf(one) < end);
}

/** Whether the second of two requests may notice that the first has deleted or deactivated this row. */
export function mayMiss(steps: Steps, row: ChangedRow): boolean {
  const isList = (one: ObservedStep): boolean => isQuery(one) && !filtersBy(one, [row.table.key.join()]);
  return isOpaque(steps) || isCounted(steps, row) || on(steps, row.place).some(isList);
}

export function isCounted(steps: Steps, row: ChangedRow): boolean {
  return isTotalled(steps, { kind: "count", row, column: "" });
}

/** Whether a query may return the changed value. A query that only counts rows, or sums other columns, cannot. */
function mayShow(query: ObservedStep, { kind, column }: Move): boolean {
  const results =
    textOf(query)
      .match(/\bselect\b.*?(\bfrom\b|$)/gs)
      ?.join(" ") ?? "";
  const isListed = results.split(/\W+/).includes(sqlNameOf(column)) || /(select |, ?|\.)\*/.test(results);
  return kind === "count" || isListed || !/\b(sum|count) ?\(/.test(textOf(query));
}

/**
 * Lists the columns by which a query would find only this request's own row: the primary key, and each foreign key to a
 * row that the same request has inserted.
 */
function namesOf({ table, place, after = {} }: ChangedRow, { ours, both }: Changes): readonly string[] {
  // A quantity of 3 could be mistaken for a foreign key to a new row with the id 3. A real foreign key to a new row has
  // a different value in each request, so require that the two requests' rows differ in this column.
  const differs = (column: string): boolean =>
    both?.some((one) => one.place === place && one.after?.[column] !== after[column]) ?? true;
  const isNew = (column: string): boolean =>
    ours.some((one) => !one.before && one.place !== place && one.id === after[column]);
  return Object.keys(after).filter((column) => column === table.key.join() || (isNew(column) && differs(column)));
}

function filtersBy(query: ObservedStep, columns: readonly string[]): boolean {
  const compared: readonly string[] = whereClauseOf(textOf(query)).match(/\w+(?= ?(=|\bin\b))/g) ?? [];
  return columns.some((column) => compared.includes(sqlNameOf(column)));
}

function isChangedIn({ before = {}, after = {} }: ChangedRow): (word: string) => boolean {
  return (word) => Object.keys(after).some((column) => sqlNameOf(column) === word && before[column] !== after[column]);
}

/** Whether a statement computes the count of these rows, or a sum with this column. */
export function isTotalled(steps: Steps, { kind, row, column }: Pick<Move, "kind" | "row" | "column">): boolean {
  const name = sqlNameOf(column);
  return on(steps, row.place)
    .map(textOf)
    .some((text) =>
      kind === "count"
        ? /\bcount ?\(/.test(text)
        : text.match(/\bsum ?\(.*?(\bfrom\b|$)/gs)?.some((sum) => sum.split(/\W+/).includes(name)),
    );
}

/**
 * Lists the Redis collections to which the request adds items, if it also runs a counting command such as `SCARD`.
 * Such a collection may have a maximum size. That stays untested, because the search for limits cannot add Redis items.
 */
export function countedInRedis(steps: Steps, { ours }: Pick<Changes, "ours">): readonly string[] {
  const counts = steps.some((one) => !one.at.isLate && /^([sz]card|[lhx]len|zcount)$/i.test(textOf(one)));
  const added = ours.filter(({ place, before }) => counts && !before && isInRedis({ table: place }));
  return [...new Set(added.map(({ place }) => `members of ${place}`))];
}

export function mayReadNumbers(steps: Steps, place: string): boolean {
  return isOpaque(steps) || on(steps, place).some(looks);
}

function isQuery(step: ObservedStep): boolean {
  return step.at.kind === "read" || hasQuery(step);
}

/** Whether a statement may compare a stored number with a limit. Only a plain insert or delete certainly does not. */
function looks(step: ObservedStep): boolean {
  return !/^(insert|delete)\b(?!.*\b(select|update)\b)/s.test(textOf(step));
}

/** Whether we cannot see what the request reads, as with SQLite, an SQL function, or a Redis command. */
function isOpaque(steps: Steps): boolean {
  const hasStatements = steps.some(({ at }) => at.kind !== "call" && at.kind !== "lookup");
  return (
    !hasStatements ||
    steps.some(hidesReads) ||
    steps.some(({ at, tables }) => at.kind !== "commit" && tables.includes(ANY_TABLE))
  );
}

function on(steps: Steps, place: string): Steps {
  return steps.filter(({ at, tables }) => at.kind !== "commit" && tables.includes(baseNameOf(place)));
}

function textOf({ at }: ObservedStep): string {
  return at.statement?.name ?? "";
}

function sqlNameOf(column: string): string {
  return column.replace(/\/.*/, "").toLowerCase();
}
