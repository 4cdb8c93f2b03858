/** Decides whether a reading has covered a whole list. Only then is a missing object lost. */
import { hasMore, type Page } from "./page.ts";

/** `silent`: the list is one page, and nothing in it suggests another. */
export type ListEnd = "proven" | "silent" | "open";

const TOTAL = /\/(x-)?(total[_-]?(count|items|elements|results|records|size)?|count)$/i;
const CURSOR = /^(?!\/headers\/).*(next|cursor|token|continu|marker|last.*key)/i;
/** A list of exactly this length is probably cut off. */
const PAGE_SIZES = [10, 15, 20, 25, 30, 40, 50, 100, 200, 250, 500, 1000, 10_000];
/** Concurrent requests finish in any order, so only rows that lie far apart are compared. */
const ORDER_PARTS = 4;

/** `pages`: those of one walk from the first page, each with its new rows. */
export function endOf(pages: readonly Page[]): ListEnd {
  const [first, last] = [pages[0], pages.at(-1)];
  if (first === undefined || last === undefined) return "open";
  const count = pages.reduce((sum, { rows }) => sum + rows.length, 0);
  const totals = first.facts.flatMap(({ pointer, value }) => (TOTAL.test(pointer) ? Number(value) : []));
  const more = hasMore(last);
  if (more === false) return "proven";
  if (totals.some((total) => total > count)) return "open";
  if (pages.slice(1).some(({ rows }) => rows.length > 0)) return "proven";
  const hasCursor = last.facts.some(({ pointer, value }) => CURSOR.test(pointer) && Boolean(value));
  return more || hasCursor || PAGE_SIZES.includes(count) ? "open" : "silent";
}

/**
 * Whether the list runs in the order of time, and has the newest object. A cut would then have taken one of its ends, and
 * no object between them. Both arguments are markers of operations.
 */
export function spansRun(listed: readonly string[], acknowledged: readonly string[]): boolean {
  const places = new Map(listed.map((marker, at) => [marker, at]));
  const own = acknowledged.flatMap((marker) => places.get(marker) ?? []);
  const size = Math.ceil(own.length / ORDER_PARTS);
  const directions = own.slice(0, size).map((place, at) => place < (own.at(at - size) ?? place));
  return places.has(acknowledged.at(-1) ?? "") && new Set(directions).size === 1;
}
