/** Shortens the scorecard of a passing run, so that its summary fits on one screen. */
import { grouped } from "../../core/grouped.ts";
import { counted } from "./counted.ts";
import type { Scorecard, ScoreRow } from "./scorecard.ts";

export const SUMMARY_LINES_MAX = 40;

/** Drops scorecard rows until the output fits into `room` lines. Rows that passed are dropped first. */
export function fittedLines(
  card: Scorecard,
  room: number,
  linesOf: (card: Scorecard) => readonly string[],
): readonly string[] {
  const ranked = card.rows.toSorted((one, other) => rankOf(one) - rankOf(other));
  let lines = linesOf(card);
  for (let count = Math.min(ranked.length - 1, room); count > 0 && lines.length > room; count -= 1)
    lines = linesOf(withRows(card, ranked.slice(0, count)));
  return lines;
}

function rankOf({ mark }: ScoreRow): number {
  return mark === "known" ? 0 : mark === "pass" ? 2 : 1;
}

function withRows(card: Scorecard, kept: readonly ScoreRow[]): Scorecard {
  const used = [...new Set(kept.flatMap((row) => [row, ...row.cells]).flatMap(({ footnote }) => footnote ?? []))];
  used.sort((one, other) => one - other);
  const renumbered = (footnote: number | undefined) => footnote && used.indexOf(footnote) + 1;
  const rows = card.rows
    .filter((row) => kept.includes(row))
    .map((row) => ({
      ...row,
      footnote: renumbered(row.footnote),
      cells: row.cells.map((cell) => ({ ...cell, footnote: renumbered(cell.footnote) })),
    }));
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
  return { ...card, rows: [...rows, ...rest], footnotes: used.flatMap((one) => card.footnotes[one - 1] ?? []) };
}
