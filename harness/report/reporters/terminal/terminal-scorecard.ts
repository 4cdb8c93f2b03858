/** The scorecard and the table of keys for the terminal. */

import { KEY_HEADINGS, type KeyRow } from "../key-table.ts";
import type { Scorecard, ScoreRow } from "../scorecard.ts";
import { type Colors, mark } from "./terminal-style.ts";
import { hanging } from "./wrapped.ts";

/** The width before a route's name: the indent, its result mark, and a space. */
const MARGIN = 4;
/** The space after the longest name. */
const GAP = 2;
/** A longer name gets a line of its own, however wide the terminal is. */
const NAME_CHARACTERS_MAX = 56;
/** The maximum width of the result column in the key table, so that the routes column stays on screen. */
const RESULT_CHARACTERS_MAX = 40;
/** The column width if headings alternate between two lines. Each heading must be shorter than two columns. */
const NARROW_CHARACTERS = 4;

interface Layout {
  /** One line or two. */
  readonly headings: readonly string[];
  /** Each column has `width` characters, and its mark follows `indent` spaces. */
  readonly columns: readonly { readonly indent: number; readonly width: number }[];
}

/** Uses the widest layout that fits. A name that is too long for any layout goes above its marks. */
export function gridLines(card: Scorecard, colors: Colors, width = Infinity): readonly string[] {
  const { rows, folded } = card;
  if (rows.length === 0) return [];
  const titles = card.columns.map(({ title }) => title);
  const lengths = rows.map((row) => nameOf(row).length);
  const roomIn = ({ headings }: Layout): number =>
    Math.min(NAME_CHARACTERS_MAX, width - MARGIN - GAP - Math.max(...headings.map((one) => one.trimEnd().length)));
  const longest = Math.min(NAME_CHARACTERS_MAX, Math.max(...lengths));
  const [wide, tight] = [inOneLine(titles, GAP), stacked(titles)];
  const layout = longest <= roomIn(wide) ? wide : roomIn(tight) >= "route".length ? tight : staggered(titles);
  const names = Math.max("route".length, ...lengths.filter((one) => one <= roomIn(layout))) + GAP;
  const repeat = rows.some((row) => row.repeat) ? "a repeat" : "";
  return [
    ...layout.headings.map((text, index) => {
      const line =
        index === layout.headings.length - 1 ? `${"route".padEnd(names)}${text}${repeat}` : " ".repeat(names) + text;
      return colors.dim(" ".repeat(MARGIN) + line.trimEnd());
    }),
    ...rows.flatMap((row) => {
      const [start, name] = [`  ${mark(row.mark, colors)} `, nameOf(row)];
      const indent = " ".repeat(MARGIN + names);
      const [first = "", ...more] =
        row.cells.length === 0 ? hanging(indent, row.text, width) : [indent + marksOf(row, layout, colors)];
      const fits = name.length + GAP <= names;
      return [...(fits ? [start + name + first.slice(MARGIN + name.length)] : [start + name, first]), ...more];
    }),
    ...(folded === undefined ? [] : [`  ${mark("skip", colors)} ${folded}`]),
  ];
}

function nameOf({ route, footnote }: ScoreRow): string {
  return footnote === undefined ? route : `${route} (${footnote})`;
}

function inOneLine(titles: readonly string[], gap: number): Layout {
  return {
    headings: [titles.map((one) => one + " ".repeat(gap)).join("")],
    columns: titles.map(({ length }) => ({ indent: Math.floor((length - 1) / 2), width: length + gap })),
  };
}

/** Puts a two-word heading on two lines, because with narrow gaps `at once` would look like two headings. */
function stacked(titles: readonly string[]): Layout {
  const words = titles.map((one) => one.split(" "));
  const lasts = words.map((one) => one.at(-1) ?? "");
  const { headings, columns } = inOneLine(lasts, 1);
  const above = words.map((one, at) =>
    one
      .slice(0, -1)
      .join(" ")
      .padEnd(columns[at]?.width ?? 0),
  );
  return { headings: [above.join(""), ...headings].filter((one) => one.trim()), columns };
}

/** The headings alternate between two lines. That is hard to read, so only a very narrow terminal gets it. */
function staggered(titles: readonly string[]): Layout {
  const lineOf = (turn: number): string =>
    " ".repeat(turn * NARROW_CHARACTERS) +
    titles.flatMap((one, index) => (index % 2 === turn ? one.padEnd(2 * NARROW_CHARACTERS) : [])).join("");
  return { headings: [lineOf(0), lineOf(1)], columns: titles.map(() => ({ indent: 0, width: NARROW_CHARACTERS })) };
}

function marksOf({ cells, repeat }: ScoreRow, { columns }: Layout, colors: Colors): string {
  const texts = cells.map(({ mark: state, footnote = "" }, index) => {
    const { indent = 0, width = 0 } = columns[index] ?? {};
    return `${" ".repeat(indent)}${mark(state, colors)}${String(footnote).padEnd(width - indent - 1)}`;
  });
  return `${texts.join("")}${repeat ?? ""}`.trimEnd();
}

export function legendLines({ legend, meanings }: Scorecard, colors: Colors): readonly string[] {
  const texts = legend.map((one) => `${mark(one, colors)} ${colors.dim(meanings[one])}`);
  return texts.length === 0 ? [] : [" ".repeat(MARGIN) + texts.join("  ")];
}

export function footnoteLines({ footnotes }: Scorecard): readonly string[] {
  return footnotes.map((text, index) => `${String(index + 1).padStart(MARGIN - 1)} ${text}`);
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
