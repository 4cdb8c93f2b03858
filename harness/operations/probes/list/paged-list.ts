/**
 * Reads the list of a service that has other clients and old rows. It saves the first page before the run writes, and
 * then checks where the first new object appears. After that, it reads only that end of the list.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import { endOf, type ListEnd } from "./list-end.ts";
import { ListTrail } from "./list-trail.ts";
import { listsIn, type Page } from "./page.ts";
import type { PageReader } from "./page-reader.ts";
import { nearEnd, widened } from "./shortcuts.ts";

export interface ListRows {
  readonly rows: readonly unknown[];
  /** Set if the result may lack rows of this run. The text gives the reason. */
  readonly partial?: string;
}

type IsWanted = (row: unknown) => boolean;

/** How long a new object may take to appear. */
export const LAG_MS_MAX = 15_000;
const LOOK_EVERY_MS = 400;
/**
 * If an object is still missing after this time, guess pagination parameters to find unlinked pages. That search takes
 * 20 requests.
 */
const GUESS_AFTER_MS = 3_000;
/** While the list's sort order is unknown, the search rechecks the first page after reading this many later pages. */
const PAGES_PER_TURN = 4;

/** How often a list is read while a page of new rows arrives. Duplicates and other clients add rows too. */
const READINGS_PER_PAGE = 3;

export class PagedList {
  readonly reader: PageReader;
  /** The longest time that an object took to appear. */
  lagMs = 0;
  /** The first row of this run that was found. */
  firstRow: unknown;
  /** What the last whole reading showed. */
  end: ListEnd = "open";
  /** How long the last reading waited for late rows. */
  watchedMs: number | undefined;
  /** The markers that a reading took from a second user's list. They say nothing about the order of this one. */
  foreignMarkers: ReadonlySet<string> = new Set();
  #path: string;
  #isWidened = false;
  #old: Page | undefined;
  /** Where new rows appear in the list. With `anywhere`, every read covers the whole list. */
  #grows: "at-head" | "at-end" | "anywhere" | "unknown" = "anywhere";
  /** The paths of the pages visited while searching for the end of the list. */
  #trail: string[] = [];
  #newest: ListTrail | undefined;
  #towardsEnd: AsyncGenerator<Page, void> | undefined;

  constructor(reader: PageReader, path: string) {
    this.reader = reader;
    this.#path = path;
  }

  /** Call this method with the first page, before the run writes anything. */
  async open(first: Page): Promise<void> {
    this.#old = await this.#widened(first, true);
    const second = await this.reader.nextOf(this.#old, false);
    if (this.#old.rows.length > 0) this.#grows = "unknown";
    this.#trail = [second === undefined ? this.#path : await nearEnd(this.reader, second)];
  }

  /** Waits for a new object, and resolves to its rows on one page. The result is empty if it did not appear. */
  async locate(isWanted: IsWanted, signal: AbortSignal): Promise<readonly unknown[]> {
    let from = performance.now();
    let hasSeenEnd = this.#grows !== "unknown";
    let hasGuessed = false;
    for (;;) {
      const waitedMs = performance.now() - from;
      const isLast = waitedMs > LAG_MS_MAX;
      const guesses: boolean = isLast || (!hasGuessed && waitedMs > GUESS_AFTER_MS);
      hasGuessed ||= guesses;
      if (isLast && this.#grows !== "at-head") this.#grows = "anywhere";
      const found = await (this.#grows === "unknown"
        ? this.#atBothEnds(isWanted, guesses)
        : this.#search(this.#window(guesses), isWanted));
      if (found.length > 0 && !isLast) this.lagMs = Math.max(this.lagMs, Math.floor(waitedMs));
      this.firstRow ??= found[0];
      if (found.length > 0 || isLast) return found;
      hasSeenEnd ||= this.#towardsEnd === undefined || this.#grows !== "unknown";
      // The time spent paging to the end of a long list does not count as lag.
      if (hasSeenEnd) await sleep(LOOK_EVERY_MS, undefined, { signal });
      else from = performance.now();
    }
  }

  /**
   * Reads the first page while the run writes, in case the list shows only its newest rows. Returns how many new rows
   * may come before the next call, or Infinity if none is of use.
   */
  async keepUp(): Promise<number> {
    if (this.#isWidened || this.firstRow === undefined) return Infinity;
    this.#newest ??= new ListTrail(this.reader, this.firstRow);
    const { rows } = await this.reader.page(this.#path);
    return this.#newest.with(rows) ? rows.length / READINGS_PER_PAGE : Infinity;
  }

  /**
   * Reads the part of the list with this run's rows. If `guesses` is set, it also tries pages that the list does not
   * announce.
   */
  async read(guesses = false): Promise<ListRows> {
    return this.#withFirstRow(await rowsOn(this.#window(guesses)));
  }

  /**
   * Reads the whole list, which is the only proof that a row is missing. The list may be unordered, so later readings
   * also read all of it.
   */
  async readWhole(): Promise<ListRows> {
    this.#grows = "anywhere";
    const pages: Page[] = [];
    const read = await rowsOn(this.reader.from(await this.reader.page(this.#path), true), pages);
    this.end = endOf(pages);
    return this.#withFirstRow(read);
  }

  #withFirstRow(read: ListRows): ListRows {
    const { source } = this.reader;
    const identityOf = this.reader.recogniserFor(read);
    if (this.firstRow === undefined || read.rows.map(identityOf).includes(identityOf(this.firstRow))) return read;
    const rows = this.#newest?.with(read.rows);
    if (rows !== undefined) {
      // A row that no reading has shown is not proved lost.
      this.end = "open";
      return { ...read, rows };
    }
    const partial = `${source.line} no longer shows the first object of the run: ask for a larger page, such as with ?limit=1000`;
    return { partial, ...read };
  }

  async *#window(guesses: boolean): AsyncGenerator<Page, void> {
    const { reader } = this;
    if (this.#grows === "at-end") return yield* reader.from(await reader.page(this.#nearEnd()), guesses);
    let hasPassedOld = false;
    try {
      for await (const page of reader.from(await this.#widened(await reader.page(this.#path), guesses), guesses)) {
        yield page;
        // Stop one page after the first old row, because rows created in the same second may come in any order.
        if (hasPassedOld) return;
        hasPassedOld = this.#grows === "at-head" && this.#firstOldIn(page) >= 0;
      }
    } catch (error) {
      // Ignore the error if the remaining pages have only old rows.
      if (!hasPassedOld) throw error;
    }
  }

  async #atBothEnds(isWanted: IsWanted, guesses: boolean): Promise<readonly unknown[]> {
    const head = await this.reader.page(this.#path);
    const found = this.#wantedOn(head, isWanted);
    if (this.#firstOldIn(head) !== 0) this.#grows = "at-head";
    else if (found.length > 0) this.#grows = "anywhere";
    if (this.#grows !== "unknown") return found;
    if (this.#towardsEnd === undefined) {
      const path = this.#nearEnd();
      this.#trail = [];
      this.#towardsEnd = this.reader.from(path === head.path ? head : await this.reader.page(path), guesses);
    }
    for (let pages = 0; pages < PAGES_PER_TURN && this.#towardsEnd; pages += 1) {
      // Ignore errors, because the object may still appear on the first page. The final search reports the error.
      const { value: page } = await this.#towardsEnd.next().catch(() => ({ value: undefined }));
      if (page) this.#trail.push(page.path);
      else this.#towardsEnd = undefined;
      const there = page ? this.#wantedOn(page, isWanted) : [];
      if (there.length === 0) continue;
      this.#grows = "at-end";
      return there;
    }
    return [];
  }

  /** Starts two pages before the last, because a late row may be sorted before the last page. */
  #nearEnd(): string {
    return this.#trail.at(-3) ?? this.#trail[0] ?? this.#path;
  }

  async #search(pages: AsyncIterable<Page>, isWanted: IsWanted): Promise<readonly unknown[]> {
    for await (const page of pages) {
      const found = this.#wantedOn(page, isWanted);
      if (found.length > 0) return found;
    }
    return [];
  }

  /** If the location of the rows is still unknown, it is the array that contains the wanted object. */
  #wantedOn({ document, rows }: Page, isWanted: IsWanted): readonly unknown[] {
    if (this.reader.rowsAt !== undefined) return rows.filter(isWanted);
    const list = listsIn(document).find((one) => one.rows.some(isWanted));
    this.reader.rowsAt = list?.pointer;
    return list?.rows.filter(isWanted) ?? [];
  }

  #firstOldIn({ rows }: Page): number {
    const nameOf = this.reader.recogniserFor({ rows });
    const old = new Set(this.#old?.rows.map(nameOf));
    return rows.findIndex((row) => old.has(nameOf(row)));
  }

  async #widened(first: Page, guesses: boolean): Promise<Page> {
    const next = this.#isWidened ? undefined : await this.reader.nextOf(first, guesses);
    if (next === undefined) return first;
    this.#isWidened = true;
    const wide = await widened(this.reader, first, next);
    this.#path = wide.path;
    return wide;
  }
}

/** Throws if not even one page can be read. `read` collects the pages. */
export async function rowsOn(pages: AsyncIterable<Page>, read: Page[] = []): Promise<ListRows> {
  try {
    for await (const page of pages) read.push(page);
    return { rows: read.flatMap(({ rows }) => rows) };
  } catch (error) {
    if (read.length === 0) throw error;
    return { rows: read.flatMap(({ rows }) => rows), partial: messageOf(error) };
  }
}
