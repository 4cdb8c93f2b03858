/** A cell may hold a file. Each play stores that file again, and must not keep another copy of it. */
import type { Row } from "./store-state.ts";

/** A longer cell is compared as it is, and is not searched. A pattern could overflow the stack there. */
export const CELL_CHARACTERS_MAX = 1024 * 1024;
const REMEMBERED_MAX = 8;

export function isLargeCell(text: string | null | undefined): boolean {
  return (text?.length ?? 0) > CELL_CHARACTERS_MAX;
}

export function hasLargeCell(row: Row): boolean {
  return Object.values(row).some(isLargeCell);
}

export class LargeCells {
  /** The last one comes first. */
  #recent: readonly string[] = [];

  /** An equal text, which takes no memory of its own if it is large and has come before. */
  shared(text: string | null): string | null {
    if (text === null || !isLargeCell(text)) return text;
    const known = this.#recent.find((one) => one === text) ?? text;
    this.#recent = [known, ...this.#recent.filter((one) => one !== known)].slice(0, REMEMBERED_MAX);
    return known;
  }
}
