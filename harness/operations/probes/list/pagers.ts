/**
 * The possible pagination methods. Field names only suggest a method. It is accepted once it has returned more rows.
 */

import { valueAt } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { nameAt } from "../../../http/samples/sample.ts";
import { ID_NAME, nextLinkOf, type Page, parametersOf, withParameter } from "./page.ts";

/** Returns the path of the next page, or undefined if this method finds none. */
export type Pager = (page: Page) => string | undefined;

const CURSOR = /next|cursor|token|after|continu|marker|bookmark|last/i;
const CURSOR_PARAMETERS = [
  "cursor",
  "after",
  "page_token",
  "pageToken",
  "page",
  "starting_after",
  "start_cursor",
  "offset",
];
const AFTER_ROW_PARAMETERS = ["after", "after_id", "since_id", "before", "before_id", "max_id", "cursor", "marker"];
const PAGE_PARAMETERS = ["page_number", "pageNumber", "page[number]"];
const OFFSET_PARAMETERS = ["skip", "start", "page[offset]"];
const SIZE_PARAMETERS = ["limit", "per_page", "page_size", "pageSize", "size", "count", "first", "max_results"];
const FACTS_MAX = 3;

/** Follows the next link only if it points to the service itself, because the request carries the credentials. */
export function linkPager(base: URL): Pager {
  const prefix = base.pathname.replace(/\/$/, "");
  return (page) => {
    const link = nextLinkOf(page);
    const url = link === undefined ? null : URL.parse(link, `${base.origin}${prefix}${page.path}`);
    const isOwn = url?.origin === base.origin && url.pathname.startsWith(`${prefix}/`);
    return isOwn ? url.pathname.slice(prefix.length) + url.search : undefined;
  };
}

/** Returns the candidates, most likely first. `idAt` is the pointer to a row's id, if known. */
export function pagersFor({ facts, rows }: Page, idAt: string | undefined): readonly Pager[] {
  const cursors = facts
    .filter(({ pointer, value }) => CURSOR.test(pointer) && Boolean(value) && value !== true)
    .filter(
      ({ pointer, value }) =>
        !/prev|before|\/(start|first)_?cursor|modified|auth|[cx]srf/i.test(pointer) && !String(value).includes("://"),
    )
    .slice(0, FACTS_MAX);
  const numbers = facts.filter(({ value }) => value === 0 || value === 1).slice(0, FACTS_MAX);
  const rowId = idAt ?? leavesOf(rows.at(-1)).find(({ pointer }) => ID_NAME.test(pointer))?.pointer ?? "/id";
  const afterRow = (name: string): Pager => by(name, (page) => valueAt(page.rows.at(-1), rowId));
  return [
    queryOfLink,
    ...cursors.flatMap(({ pointer }) =>
      [...namesFor(pointer), ...CURSOR_PARAMETERS].map((name) =>
        by(name, (page) => page.facts.find((one) => one.pointer === pointer)?.value),
      ),
    ),
    ...numbers
      .map(({ pointer }) => nameAt(pointer))
      .flatMap((name) => (/page/i.test(name) ? numbered(name) : offset(name))),
    afterRow("starting_after"),
    ...numbered("page"),
    offset("offset"),
    ...AFTER_ROW_PARAMETERS.map(afterRow),
    ...OFFSET_PARAMETERS.map(offset),
    ...PAGE_PARAMETERS.flatMap(numbered),
  ];
}

/** Lists the query parameters that may set the page size. Empty if the path already has one of them. */
export function sizeParametersFor({ path, facts, rows }: Page, next: string): readonly string[] {
  const shown = [
    ...parametersOf(next),
    ...facts.map(({ pointer, value }) => [nameAt(pointer), String(value)] as const),
  ];
  const named = shown.flatMap(([name, value]) =>
    value === String(rows.length) && /size|limit|per|max/i.test(name) ? name : [],
  );
  const names = [...new Set([...named, ...SIZE_PARAMETERS])];
  return names.some((name) => parametersOf(path).has(name)) ? [] : names;
}

/** Uses only the query of the next link, because a service behind a proxy may put another host in its links. */
const queryOfLink: Pager = (page) => {
  const query = URL.parse(nextLinkOf(page) ?? "")?.search;
  return query ? page.path.replace(/\?.*/s, "") + query : undefined;
};

function by(name: string, valueIn: (page: Page) => unknown): Pager {
  return (page) => {
    const value = valueIn(page) ?? "";
    return value === "" ? undefined : withParameter(page.path, name, value);
  };
}

/**
 * Tries numbering from 0 first. Numbering from 1 would also seem to work on a zero-based list, but would skip a page.
 */
function numbered(name: string): readonly Pager[] {
  return [0, 1].map((first) => by(name, ({ path }) => Number(parametersOf(path).get(name) ?? first) + 1));
}

function offset(name: string): Pager {
  return by(name, ({ path, rows }) => Number(parametersOf(path).get(name)) + rows.length);
}

/** For example, returns `page_token` and `next_page_token` for the field `next_page_token`. */
function namesFor(pointer: string): readonly string[] {
  const name = nameAt(pointer).replace(/^x-/, "");
  return [name.replace(/^next[_-]?(.)/, (_, first: string) => first.toLowerCase()).replace(/^Next(?=.)/, ""), name];
}
