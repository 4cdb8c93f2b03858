/** Looks for a text in the rows of a table. The versions of a large table share one index. */
import { onceFor } from "../../core/once-for.ts";
import { isLargeCell } from "./large-cells.ts";
import { firstOf, hashOf, type Leaf, leavesOf, type Rows } from "./layered-rows.ts";
import type { Row } from "./store-state.ts";

/** The number of rows that are joined into one searchable string, called a page. */
const PAGE_ROWS = 256;
const BLOCK_CHARACTERS = 8;
/** The filter needs a text of this length. A shorter one may span two blocks without covering either. */
const FILTERED_CHARACTERS_MIN = 2 * BLOCK_CHARACTERS - 1;
const REMEMBERED_MAX = 10_000;

interface Page {
  readonly ids: readonly string[];
  readonly text: string;
}

const indexes = new WeakMap<Rows, TextIndex>();

/**
 * Whether the text occurs in the JSON form of a row's id or values. A text in quotes therefore matches only whole
 * values.
 */
export function hasText(rows: Rows, text: string): boolean {
  if (rows.size === 0) return false;
  const first = firstOf(rows);
  const index = indexes.get(first) ?? new TextIndex(first);
  indexes.set(first, index);
  const isInFirst = ({ ids }: Page): boolean =>
    rows === first || ids.some((id) => rows.get(id) === first.get(id) && textOf(id, first.get(id)).includes(text));
  return index.pagesWith(text).some(isInFirst) || leavesOf(rows).some((leaf) => leafText(leaf).includes(text));
}

class TextIndex {
  readonly #pages: Page[] = [];
  /**
   * A Bloom filter over the blocks of all pages. Most searched texts are new ids, which the filter rules out quickly.
   */
  readonly #blocks: Uint8Array;
  readonly #found = new Map<string, readonly Page[]>();

  constructor(rows: Rows) {
    const all = [...rows.keys()];
    for (let from = 0; from < all.length; from += PAGE_ROWS) {
      const ids = all.slice(from, from + PAGE_ROWS);
      this.#pages.push({ ids, text: ids.map((id) => textOf(id, rows.get(id))).join() });
    }
    const filtered = this.#pages.length > 1 ? this.#pages : [];
    // Allocates 32 bits per block.
    this.#blocks = new Uint8Array(filtered.reduce((sum, { text }) => sum + text.length, 0) >>> 1);
    for (const { text } of filtered)
      for (let at = 0; at + BLOCK_CHARACTERS <= text.length; at += BLOCK_CHARACTERS) {
        const bit = this.#bitOf(text, at);
        this.#blocks[bit >>> 3] = (this.#blocks[bit >>> 3] ?? 0) | (1 << (bit & 7));
      }
  }

  pagesWith(text: string): readonly Page[] {
    if (!this.#mayHave(text)) return [];
    const pages = this.#found.get(text) ?? this.#pages.filter((page) => page.text.includes(text));
    if (this.#blocks.length > 0 && this.#found.size < REMEMBERED_MAX) this.#found.set(text, pages);
    return pages;
  }

  /** Checks the Bloom filter. Tries every offset, because the text may start anywhere within a block. */
  #mayHave(text: string): boolean {
    if (this.#blocks.length === 0 || text.length < FILTERED_CHARACTERS_MIN) return true;
    return Array.from({ length: BLOCK_CHARACTERS }).some((_, offset) => {
      for (let at = offset; at + BLOCK_CHARACTERS <= text.length; at += BLOCK_CHARACTERS) {
        const bit = this.#bitOf(text, at);
        if (((this.#blocks[bit >>> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
      }
      return true;
    });
  }

  #bitOf(text: string, at: number): number {
    return hashOf(text, at, at + BLOCK_CHARACTERS) % (this.#blocks.length * 8);
  }
}

const leafText = onceFor((leaf: Leaf): string => [...leaf].map(([id, { row }]) => (row ? textOf(id, row) : "")).join());

function textOf(id: string, row: Row = {}): string {
  return JSON.stringify([id, ...Object.values(row).filter((cell) => !isLargeCell(cell))]);
}
