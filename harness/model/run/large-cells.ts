/** Deduplicates large column values in memory, such as an uploaded file that every trial stores again. */
import type { Row } from "./store-state.ts";

/** A longer value is compared but never searched, because a regular expression could overflow the stack on it. */
export const CELL_CHARACTERS_MAX = 1024 * 1024;
const REMEMBERED_MAX = 8;

export function isLargeCell(text: string | null | undefined): boolean {
  return (text?.length ?? 0) > CELL_CHARACTERS_MAX;
}

export function hasLargeCell(row: Row): boolean {
  return Object.values(row).some(isLargeCell);
}

export class LargeCells {
  /** The recently seen large values, newest first. */
  #recent: readonly string[] = [];

  /** Interns a large string: returns the earlier instance if an equal one was seen recently. */
  shared(text: string | null): string | null {
    if (text === null || !isLargeCell(text)) return text;
    const known = this.#recent.find((one) => one === text) ?? text;
    this.#recent = [known, ...this.#recent.filter((one) => one !== known)].slice(0, REMEMBERED_MAX);
    return known;
  }
}
