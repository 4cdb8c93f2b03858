/** Decides whether all pages of a list were read. Only then does a missing object count as lost. */
import { hasMore, type Page } from "./page.ts";

/**
 * Whether the end of a list was reached. `proven`: it was. `silent`: the list has one page, with no sign of another.
 * `open`: more pages may exist.
 */
export type ListEnd = "proven" | "silent" | "open";

const TOTAL = /\/(x-)?(total[_-]?(count|items|elements|results|records|size)?|count)$/i;
const CURSOR = /^(?!\/headers\/).*(next|cursor|token|continu|marker|last.*key)/i;
/** Common page sizes. A list with exactly such a length is probably truncated. */
const PAGE_SIZES = [10, 15, 20, 25, 30, 40, 50, 100, 200, 250, 500, 1000, 10_000];
/**
 * The list's order is checked by comparing the first and the last quarter of the run's rows. Nearby rows are not
 * compared, because concurrent requests finish in any order.
 */
const ORDER_PARTS = 4;

/** `pages` must be consecutive and start with the first page. Each must contain only rows that no earlier page had. */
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
 * Whether the list is sorted by time and contains the run's newest object. Truncation could then remove only rows at
 * one end, not in the middle. Both arguments hold `${operation}` values.
 */
export function spansRun(listed: readonly string[], acknowledged: readonly string[]): boolean {
  const places = new Map(listed.map((marker, at) => [marker, at]));
  const own = acknowledged.flatMap((marker) => places.get(marker) ?? []);
  const size = Math.ceil(own.length / ORDER_PARTS);
  const directions = own.slice(0, size).map((place, at) => place < (own.at(at - size) ?? place));
  return places.has(acknowledged.at(-1) ?? "") && new Set(directions).size === 1;
}
