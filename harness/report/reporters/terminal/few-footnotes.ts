/** Merges the footnotes of dashes that differ only in a list of names, such as field names, for the brief report. */

import { grouped } from "../../../core/grouped.ts";
import type { Scorecard } from "../scorecard.ts";
import { renumbered } from "../short-scorecard.ts";

/** Splits a footnote around the list of names at the end of its first sentence. */
const AROUND_NAMES = /^((?:[^\s,.]+ ){4,}?)((?:[^\s,]+, )*[^\s,]+)(\. .*)$/;

export function withFewFootnotes(card: Scorecard): Scorecard {
  const cells = card.rows.flatMap((row) => row.cells);
  const parts = card.footnotes.map((text, index) => {
    const mayMerge = cells.some(({ footnote, mark }) => footnote === index + 1 && mark === "skip");
    const [, start = text, names = "", end = ""] = (mayMerge && AROUND_NAMES.exec(text)) || [];
    return { number: index + 1, start, names: names.split(", "), end };
  });
  const groups = [...grouped(parts, ({ start, end }) => start + end).values()];
  const footnotes = groups.map(
    (same) => same[0].start + [...new Set(same.flatMap(({ names }) => names))].join(", ") + same[0].end,
  );
  const numberOf = (old: number): number => groups.findIndex((same) => same.some(({ number }) => number === old)) + 1;
  return renumbered({ ...card, footnotes }, numberOf);
}
