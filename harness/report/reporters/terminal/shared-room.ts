/** Limits the number of lines that a command prints. */
import { counted } from "../counted.ts";

/** The most lines that a command prints beside its progress. */
export const OUTPUT_LINES_MAX = 100;

export type Lines = readonly string[];

/** The first blocks that fit as a whole, and a line that counts the others. */
export function wholeBlocks(blocks: readonly Lines[], room: number, noun: string): Lines {
  if (blocks.flat().length <= room) return blocks.flat();
  const count = blocks.findIndex((_, index) => blocks.slice(0, index + 1).flat().length >= room);
  const more = counted(blocks.length - count, `more ${noun}`);
  return [...blocks.slice(0, count).flat(), `… ${more}: see report.html, or add --verbose`];
}
