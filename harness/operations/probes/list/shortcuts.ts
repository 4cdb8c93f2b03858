/** Saves requests on a long list: larger pages, and a jump to its end. */

import { type Page, parametersOf, withParameter } from "./page.ts";
import type { PageReader } from "./page-reader.ts";
import { sizeParametersFor } from "./pagers.ts";

/** The page size to request. Most services allow it. */
const PAGE_ROWS = 100;
/** The bisection stops when it is within this many pages of the list's end. */
const NEAR_PAGES = 3;
const JUMP_PAGES_MAX = 1_000_000;

/**
 * Returns the first page with a larger page size if possible, and otherwise unchanged. `next` is the path of the second
 * page.
 */
export async function widened(reader: PageReader, first: Page, next: string): Promise<Page> {
  for (const name of first.rows.length < PAGE_ROWS ? sizeParametersFor(first, next) : []) {
    const wide = await reader.pageIfAny(withParameter(first.path, name, PAGE_ROWS));
    if (wide && wide.rows.length > first.rows.length) return wide;
  }
  return first;
}

/**
 * Finds the path of a page near the end by bisection, if the list uses page numbers or offsets. Otherwise returns
 * `second`.
 */
export async function nearEnd(reader: PageReader, second: string): Promise<string> {
  const page = await reader.pageIfAny(second);
  const third = page && (await reader.nextOf(page, false));
  const [[name, value] = [], other] = [...parametersOf(third ?? "")].filter(
    ([one, text]) => parametersOf(second).get(one) !== text,
  );
  const start = Number(parametersOf(second).get(name ?? ""));
  const step = Number(value) - start;
  if (name === undefined || other !== undefined || !Number.isSafeInteger(step) || step < 1) return second;
  const pathAt = (pages: number): string => withParameter(second, name, start + pages * step);
  const firstRowAt = async (pages: number) => (await reader.pageIfAny(pathAt(pages)))?.rows.map(reader.identityOf)[0];
  // Learn what a page number past the end returns. Some services return their last page instead of an empty one.
  const beyond = new Set([undefined, await firstRowAt(JUMP_PAGES_MAX)]);
  let [low, high] = [0, JUMP_PAGES_MAX];
  while (high - low > NEAR_PAGES) {
    const middle = Math.min(4 * low + NEAR_PAGES, Math.floor((low + high) / 2));
    const row = await firstRowAt(middle);
    if (beyond.size > 1 && !beyond.has(row)) beyond.add(await firstRowAt(JUMP_PAGES_MAX));
    if (beyond.has(row)) high = middle;
    else low = middle;
  }
  return pathAt(low);
}
