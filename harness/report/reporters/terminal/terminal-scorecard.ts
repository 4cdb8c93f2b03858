/** The scorecard and the table of keys for the terminal. */

import { KEY_HEADINGS, type KeyRow } from "../key-table.ts";
import { MEANINGS, type Scorecard, type ScoreRow } from "../scorecard.ts";
import { type Colors, mark } from "./terminal-style.ts";
import { hanging, LINE_CHARACTERS_MAX } from "./wrapped.ts";

/** The width before a route's name: the indent, its result mark, and a space. */
const MARGIN = 4;
/**
 * How many characters a route name may extend under the first column heading. There is room because the marks are
 * centred.
 */
const OVERLAP = 2;
/** The maximum width of the result column in the key table, so that the routes column stays on screen. */
const RESULT_CHARACTERS_MAX = 40;

/** The maximum width of the name column with `--verbose`, which does not limit line length. */
const NAME_CHARACTERS_MAX = 56;

interface Layout {
  /** The number of spaces between two headings. */
  readonly gap: number;
  readonly repeat: "words" | "short";
}

const TIGHTEST: Layout = { gap: 1, repeat: "short" };
/** The first layout that fits the line width is used. */
const LAYOUTS: readonly Layout[] = [{ gap: 2, repeat: "words" }, { gap: 1, repeat: "words" }, TIGHTEST];

/** Formats the scorecard grid. A route name that is too long for any layout goes on its own line, above its marks. */
export function gridLines(card: Scorecard, colors: Colors, isBrief = false): readonly string[] {
  const { rows, columns, folded } = card;
  if (rows.length === 0) return [];
  const lengths = rows
    .filter(({ cells }) => isBrief || cells.length === columns.length)
    .map((row) => nameOf(row).length);
  const layout = LAYOUTS.find((one) => !isBrief || Math.max(...lengths) <= roomForNames(card, one)) ?? TIGHTEST;
  const room = isBrief ? roomForNames(card, layout) : NAME_CHARACTERS_MAX;
  const width = Math.max("route".length + 2 * OVERLAP, ...lengths.filter((one) => one <= room));
  const headings = `${"route".padEnd(columns.length > 0 ? width - OVERLAP : width)}${titlesOf(card, layout)}${repeatTitle(layout)}`;
  return [
    colors.dim(" ".repeat(MARGIN) + headings),
    ...rows.flatMap((row) => {
      const start = `  ${mark(row.mark, colors)} ${nameOf(row).padEnd(width)}`;
      if (row.cells.length === 0) return `${start}${" ".repeat(layout.gap)}${row.text}`;
      const marks = marksOf(row, layout, colors);
      return nameOf(row).length > width ? [start, " ".repeat(MARGIN + width) + marks] : start + marks;
    }),
    ...(folded === undefined ? [] : [`  ${mark("skip", colors)} ${folded}  ${colors.dim("(--verbose lists all)")}`]),
  ];
}

function nameOf({ route, footnote }: ScoreRow): string {
  return footnote === undefined ? route : `${route} (${footnote})`;
}

function roomForNames(card: Scorecard, layout: Layout): number {
  const repeats = [repeatTitle(layout), ...card.rows.map(({ repeat }) => repeat?.[layout.repeat] ?? "")];
  return (
    LINE_CHARACTERS_MAX -
    MARGIN +
    OVERLAP -
    titlesOf(card, layout).length -
    Math.max(...repeats.map(({ length }) => length))
  );
}

/**
 * Joins the headings, with a gap on each side. With a narrow gap, `at once` is hyphenated so that it does not look like
 * two headings.
 */
function titlesOf({ columns }: Scorecard, { gap }: Layout): string {
  return ["", ...columns.map(({ title }) => (gap === 1 ? title.replaceAll(" ", "-") : title)), ""].join(
    " ".repeat(gap),
  );
}

function repeatTitle({ gap }: Layout): string {
  return gap === 1 ? "repeat" : "a repeat";
}

function marksOf({ cells, repeat }: ScoreRow, layout: Layout, colors: Colors): string {
  const gap = " ".repeat(layout.gap);
  const texts = cells.map(({ title: { length }, mark: state, footnote = "" }) => {
    const before = Math.floor((length - 1) / 2);
    return `${gap}${" ".repeat(before)}${mark(state, colors)}${String(footnote).padEnd(length - before - 1)}`;
  });
  return `${texts.join("").slice(OVERLAP)}${gap}${repeat?.[layout.repeat] ?? ""}`.trimEnd();
}

export function legendText({ legend }: Scorecard, colors: Colors): string {
  return legend.map((one) => `${mark(one, colors)} ${colors.dim(MEANINGS[one])}`).join("  ");
}

export function footnoteLines({ footnotes }: Scorecard, width = Infinity): readonly string[] {
  return footnotes.flatMap((text, index) => hanging(`${String(index + 1).padStart(MARGIN - 1)} `, text, width));
}

export function keyTableLines(rows: readonly KeyRow[], colors: Colors): readonly string[] {
  if (rows.length === 0) return [];
  const all = [KEY_HEADINGS, ...rows];
  const situations = Math.max(...all.map(([{ length }]) => length));
  const results = Math.min(RESULT_CHARACTERS_MAX, Math.max(...all.map(([, { length }]) => length)));
  const [headings = "", ...lines] = all.map(([situation, result, routes]) =>
    `${" ".repeat(MARGIN)}${situation.padEnd(situations)}  ${result.padEnd(results)}  ${routes}`.trimEnd(),
  );
  return [colors.dim(headings), ...lines];
}
