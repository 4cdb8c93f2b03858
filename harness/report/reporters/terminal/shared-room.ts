/** Divides a number of lines among the sections of a report, so that no long section displaces another one. */
import { counted } from "../counted.ts";

/** The most lines that a command prints beside its progress. */
export const OUTPUT_LINES_MAX = 100;

export type Lines = readonly string[];

export interface Section {
  /** The lines that it gets before any section gets more. */
  readonly share: number;
  /** Its best form for that many lines. A longer result is cut. */
  readonly linesIn: (room: number) => Lines;
}

/** Spare lines go to the sections in their order. */
export function sharedRoom<Name extends string>(room: number, sections: Record<Name, Section>): Record<Name, Lines> {
  const entries = Object.entries<Section>(sections);
  const shown = new Map<string, Lines>();
  for (const isFirstPass of [true, false])
    for (const [name, { share, linesIn }] of entries) {
      shown.delete(name);
      const left = room - [...shown.values()].flat().length;
      const own = isFirstPass ? Math.min(share, left) : left;
      shown.set(name, cut(linesIn(own), own));
    }
  return Object.fromEntries(shown) as Record<Name, Lines>;
}

function cut(lines: Lines, room: number): Lines {
  if (lines.length <= room) return lines;
  return room < 1 ? [] : [...lines.slice(0, room - 1), moreLine(lines.length - room + 1, "line")];
}

/** The first blocks that fit as a whole, and a line that counts the others. */
export function wholeBlocks(blocks: readonly Lines[], room: number, noun: string): Lines {
  if (blocks.flat().length <= room) return blocks.flat();
  const count = blocks.findIndex((_, index) => blocks.slice(0, index + 1).flat().length >= room);
  return [...blocks.slice(0, count).flat(), moreLine(blocks.length - count, noun)];
}

function moreLine(count: number, noun: string): string {
  return `… ${counted(count, `more ${noun}`)}: see report.html, or add --verbose`;
}
