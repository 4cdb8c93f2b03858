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

/** The footnotes that ask something of the user, by their numbers. */
export function pressingFootnotes({ rows, footnotes }: Scorecard): Record<"undecided" | "known" | "advised", number[]> {
  const marked = rows.flatMap((row) => [row, ...row.cells]);
  const numbersOf = (mark: string) => [...new Set(marked.flatMap((one) => (one.mark === mark && one.footnote) || []))];
  const undecided = numbersOf("inconclusive");
  const known = numbersOf("known").filter((one) => !undecided.includes(one));
  const others = footnotesOf(rows).filter((one) => ![...undecided, ...known].includes(one));
  return { undecided, known, advised: others.filter((one) => ADVICE.test(footnotes[one - 1] ?? "")) };
}

/** A reason gives its advice after an arrow, or in a second sentence. */
const ADVICE = / → |\. [A-Z]/;
