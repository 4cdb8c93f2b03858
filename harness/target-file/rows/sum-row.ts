/** Distinguishes a final row of totals from a data row, such as that of a customer named Total. */
import { numberIn } from "./cell-numbers.ts";

type Row = readonly string[];

const LABEL = /^((grand )?totals?|sum|summe|gesamt(summe|ergebnis)?|ergebnis|totale|totaal):?$/i;
/** The allowed rounding error per row. A spreadsheet sums exact values, but shows each rounded to cents. */
const ROUNDING = 0.005;

/** `readAbove` returns all earlier data rows. It is called only if the row may be a sum. */
export function isSumRow(row: Row, previous: Row, readAbove: () => readonly Row[]): boolean {
  const filled = row.flatMap((cell, place) => (cell === "" ? [] : { cell, place }));
  const hasLabel = LABEL.test(filled[0]?.cell ?? "");
  const figures = filled.slice(hasLabel ? 1 : 0);
  const hasGap = previous.some((cell, place) => cell !== "" && (row[place] ?? "") === "");
  if (!hasLabel && !hasGap) return false;
  const hasOnlyNumbers = figures.every(({ cell }) => (numberIn(cell, ".") ?? numberIn(cell, ",")) !== null);
  if (hasLabel && hasGap && hasOnlyNumbers) return true;
  if (!hasLabel && !hasOnlyNumbers) return false;
  const above = readAbove();
  const addsUp = ({ cell, place }: (typeof filled)[number]): boolean =>
    ([".", ","] as const).some((mark) => {
      const sum = above.reduce((total, one) => total + Number(numberIn(one[place] ?? "", mark) ?? 0), 0);
      return sum !== 0 && Math.abs(Number(numberIn(cell, mark) ?? Number.NaN) - sum) <= ROUNDING * above.length;
    });
  // Without a label, a sum needs at least two rows above it, because a second row may have the same amount as the
  // first.
  return hasLabel ? figures.some(addsUp) : above.length > 1 && figures.every(addsUp);
}
