/** Walks through the pages of a list, and finds its pagination method by trial. */

import { isDeeperThan, JSON_DEPTH_MAX } from "../../../core/depth.ts";
import { parseJson, parseJsonWithIds, valueAt } from "../../../core/json.ts";
import { leavesOf } from "../../../core/leaves.ts";
import { excerpt, type Responded } from "../../../model/target/operation.ts";
import { hasMore, ID_NAME, nextLinkOf, type Page, pageOf } from "./page.ts";
import { linkPager, type Pager, pagersFor } from "./pagers.ts";

export interface ListSource {
  /** The list's method and path for error messages, such as `GET /orders`. */
  readonly line: string;
  readonly base: URL;
  /** Sends the request with this path to the service, and to no other host. */
  readonly get: (path: string) => Promise<Responded>;
}

/** The page limit for an endless list. */
const PAGES_MAX = 2_000;
/**
 * A list ends after more than this many consecutive pages that are not full or have no new row. Writes of other clients
 * can cause one such page.
 */
const STALE_PAGES_MAX = 1;
/** The status codes for a page number after the last page. */
const BEYOND = [204, 404, 416];

export class PageReader {
  readonly source: ListSource;
  rowsAt: string | undefined;
  idAt: string | undefined;
  #pager: Pager | undefined;
  #rowsMax = 0;
  /** The last page for which no pagination method was found. A list that announced no next page may get one later. */
  #triedOn: Page | undefined;

  constructor(source: ListSource, rowsAt?: string, idAt?: string) {
    this.source = source;
    this.rowsAt = rowsAt;
    this.idAt = idAt;
  }

  /** Identifies a row, so that it is recognised if it appears again on another page. */
  readonly identityOf = (row: unknown): string => JSON.stringify(valueAt(row, this.idAt ?? "/id") ?? row);

  /** Recognises the rows of this page in a later reading, also while their id is unknown and they show the time. */
  recogniserFor({ rows }: Pick<Page, "rows">): (row: unknown) => string {
    const idsOf = (row: unknown) => JSON.stringify(leavesOf(row).filter(({ pointer }) => ID_NAME.test(pointer)));
    if (valueAt(rows[0], this.idAt ?? "/id") !== undefined) return this.identityOf;
    return new Set([{}, ...rows].map(idsOf)).size > rows.length ? idsOf : this.identityOf;
  }

  async page(path: string): Promise<Page> {
    return this.#pageIn(path, await this.source.get(path));
  }

  /** Fetches a guessed path. Returns undefined if the response is not a page. */
  async pageIfAny(path: string): Promise<Page | undefined> {
    const response = await this.source.get(path);
    return isPage(response) && parseJson(response.body.text) !== undefined ? this.#pageIn(path, response) : undefined;
  }

  /**
   * Yields this page and all later ones, each with only its new rows. Throws if the list has more pages that cannot be
   * reached.
   */
  async *from(first: Page, guesses = false): AsyncGenerator<Page, void> {
    const seen = new Set<string>();
    for (let [page, count, stale] = [first, 1, 0]; count <= PAGES_MAX; count += 1) {
      const rows = seen.size === 0 ? page.rows : page.rows.filter((row) => !seen.has(this.identityOf(row)));
      yield { ...page, rows };
      this.#rowsMax = Math.max(this.#rowsMax, page.rows.length);
      const isShort = hasMore(page) === undefined && page.rows.length < this.#rowsMax;
      stale = isShort || (rows.length === 0 && page.rows.length > 0) ? stale + 1 : 0;
      const next = stale > STALE_PAGES_MAX ? undefined : await this.nextOf(page, guesses);
      const goesOn = hasMore(page) === true && page.rows.length > 0;
      if (next === undefined && goesOn) throw new Error(this.#whyNoNext(page));
      if (next === undefined || (next === page.path && !goesOn)) return;
      for (const row of rows) seen.add(this.identityOf(row));
      const response = await this.source.get(next);
      if (!goesOn && BEYOND.includes(response.status)) return;
      const before = page;
      page = this.#pageIn(next, response);
      if (before.rows.length + page.rows.length === 0) return;
    }
    throw new Error(`${this.source.line} has more than ${PAGES_MAX} pages: narrow it with a filter`);
  }

  /** If `guesses` is set, looks for a next page even if this page announces none. */
  async nextOf(page: Page, guesses: boolean): Promise<string | undefined> {
    const more = hasMore(page);
    const byLink = linkPager(this.source.base);
    if (byLink(page) !== undefined) this.#pager ??= byLink;
    if ((more ?? guesses) && page.rows.length > 0) this.#pager ??= await this.#findPager(page);
    return (more ?? page.rows.length > 0) ? this.#pager?.(page) : undefined;
  }

  async #findPager(page: Page): Promise<Pager | undefined> {
    if (this.#triedOn && (this.#triedOn === page || hasMore(this.#triedOn))) return undefined;
    const tried = new Set<string>();
    for (const pager of pagersFor(page, this.idAt)) {
      const path = pager(page);
      if (path === undefined || tried.has(path)) continue;
      tried.add(path);
      const next = await this.pageIfAny(path);
      if (next === undefined || !this.#follows(next, page)) continue;
      // Check again, because a list that ignores the parameter may have gained a whole page of new rows meanwhile.
      const fresh = await this.page(page.path);
      if (!this.#follows(await this.page(path), fresh)) continue;
      // If the rows change with each reading, even the same page seems to be the next one.
      if (!this.#follows(fresh, page) || !this.#follows(await this.page(page.path), fresh)) return pager;
    }
    this.#triedOn = page;
    return undefined;
  }

  #follows(next: Page, { rows }: Page): boolean {
    const nameOf = this.recogniserFor({ rows });
    const [before, after] = [rows.map(nameOf), next.rows.map(nameOf)];
    const last = after.at(-1);
    // A true next page has a new last row and lacks the earlier page's first row. The same page with added rows would
    // still contain that row.
    return last !== undefined && !before.includes(last) && !before.slice(0, 1).some((id) => after.includes(id));
  }

  #whyNoNext(page: Page): string {
    const isElsewhere = nextLinkOf(page) !== undefined && linkPager(this.source.base)(page) === undefined;
    const why = isElsewhere
      ? "its next page is outside the URL of the service, where no credentials may go"
      : "no link, cursor, page number, or offset led to its next page";
    return `${this.source.line} has more rows, but ${why}: ask for a larger page, such as with ?limit=1000`;
  }

  #pageIn(path: string, response: Responded): Page {
    const { line } = this.source;
    const { status, body, headers } = response;
    const advice = status === 401 ? ": give its credentials in `headers`, or with --header 'authorization: …'" : "";
    if (!isPage(response))
      throw new Error(`${line} responded ${status} with ${excerpt(body.text)}, expected 200${advice}`);
    const document = parseJsonWithIds(body.text);
    if (document === undefined)
      throw new Error(`${line} responded with ${excerpt(body.text) || "an empty body"}, expected JSON`);
    if (isDeeperThan(document, JSON_DEPTH_MAX))
      throw new Error(
        `${line} responded with JSON that has more than ${JSON_DEPTH_MAX} levels, expected fewer: ask for fewer fields, or name another list`,
      );
    return pageOf(path, document, headers, this.rowsAt);
  }
}

function isPage({ status }: Responded): boolean {
  return status === 200 || status === 206;
}
