/** Shortens a scorecard, so that the summary of a run fits on one screen. */
import { grouped } from "../../core/grouped.ts";
import { counted } from "./counted.ts";
import type { Scorecard, ScoreRow } from "./scorecard.ts";

export const SUMMARY_LINES_MAX = 40;

/**
 * Drops scorecard rows until the output has at most `room` lines. Rows in which everything passed are dropped first.
 */
export function fittedLines(
  card: Scorecard,
  room: number,
  linesOf: (card: Scorecard) => readonly string[],
): readonly string[] {
  let lines = linesOf(card);
  for (let count = Math.min(card.rows.length - 1, room); count >= 0 && lines.length > room; count -= 1)
    lines = linesOf(withFewRows(card, count));
  return lines;
}

const RANKS: readonly ScoreRow["mark"][] = ["fail", "inconclusive", "known", "skip", "pass"];

function rankOf({ mark, cells }: ScoreRow): number {
  return 2 * RANKS.indexOf(mark) + Number(cells.every((one) => one.mark !== "skip"));
}

/** Keeps the `count` worst rows, and counts the others by their marks. */
export function withFewRows(card: Scorecard, count: number): Scorecard {
  const kept = card.rows.toSorted((one, other) => rankOf(one) - rankOf(other)).slice(0, count);
  const rows = card.rows.filter((row) => kept.includes(row));
  const others = card.rows.filter((row) => !kept.includes(row));
  const rest = [...grouped(others, ({ mark }) => mark)].map(
    ([mark, { length }]): ScoreRow => ({
      route: counted(length, "more route"),
      mark,
      text: "see report.html",
      repeat: undefined,
      cells: [],
    }),
  );
  return withFootnotes({ ...card, rows: [...rows, ...rest] }, footnotesOf(rows));
}

function footnotesOf(rows: readonly ScoreRow[]): number[] {
  return [...new Set(rows.flatMap((row) => [row, ...row.cells]).flatMap(({ footnote }) => footnote ?? []))];
}

/** Keeps only the footnotes with these numbers, and numbers them anew. */
function withFootnotes(card: Scorecard, numbers: readonly number[]): Scorecard {
  const kept = numbers.toSorted((one, other) => one - other);
  const footnotes = kept.flatMap((one) => card.footnotes[one - 1] ?? []);
  return renumbered({ ...card, footnotes }, (number) => kept.indexOf(number) + 1 || undefined);
}

/** Gives each row and cell the new number of its footnote. */
export function renumbered(card: Scorecard, numberOf: (old: number) => number | undefined): Scorecard {
  const changed = <One extends { readonly footnote?: number | undefined }>(one: One): One => ({
    ...one,
    footnote: one.footnote && numberOf(one.footnote),
  });
  return { ...card, rows: card.rows.map((row) => ({ ...changed(row), cells: row.cells.map(changed) })) };
}
