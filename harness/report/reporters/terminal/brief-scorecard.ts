/** The scorecard of the brief report. It has fewer marks and footnotes than that of the page. */
import { grouped } from "../../../core/grouped.ts";
import type { Scorecard, ScoreRow } from "../scorecard.ts";
import { footnotesOf, withFootnotes } from "../short-scorecard.ts";

/** A route without any trial gets its reason in place of a row of equal marks. */
export function withMergedCells(card: Scorecard): Scorecard {
  const rows = card.rows.map((row): ScoreRow => {
    const cells = row.cells.filter(({ mark }) => mark !== "impossible");
    const [kind, ...others] = grouped(cells, ({ mark, reason }) => `${mark} ${reason}`).values();
    const isUntested = cells.every(
      ({ mark, trials }) => trials.length === 0 && ["skip", "inconclusive"].includes(mark),
    );
    if (!isUntested || kind?.[0].reason === undefined || others.length > 0 || cells.length < 2) return row;
    return { ...row, footnote: undefined, cells: [], text: `not tested: ${kind[0].reason}` };
  });
  return withFootnotes({ ...card, rows }, footnotesOf(rows));
}

/**
 * Returns the numbers of the important footnotes. `open` ones explain an untested or inconclusive result, `known` ones
 * name a known failure, and `advised` ones tell the user what to do.
 */
export function pressingFootnotes({ rows, footnotes }: Scorecard): Record<"open" | "known" | "advised", number[]> {
  const marked = rows.flatMap((row) => [row, ...row.cells]);
  const numbersOf = (...marks: readonly string[]) => [
    ...new Set(marked.flatMap((one) => (marks.includes(one.mark) && one.footnote) || [])),
  ];
  const open = numbersOf("inconclusive", "skip");
  const known = numbersOf("known").filter((one) => !open.includes(one));
  const others = footnotesOf(rows).filter((one) => ![...open, ...known].includes(one));
  return { open, known, advised: others.filter((one) => ADVICE.test(footnotes[one - 1] ?? "")) };
}

/** A reason gives its advice after an arrow, or in a second sentence. */
const ADVICE = / → |\. [A-Z]/;
