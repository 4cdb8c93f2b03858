/**
 * The scorecard of the brief report. Its grid has no footnote numbers, which could be confused with the numbers of
 * findings. The reasons follow as lists that name their columns and routes.
 */
import { grouped } from "../../../core/grouped.ts";
import { counted } from "../counted.ts";
import { type Mark, type Scorecard, type ScoreRow, WHOLE_RUN } from "../scorecard.ts";
import { withFewRows } from "../short-scorecard.ts";
import { withFewFootnotes } from "./few-footnotes.ts";

/** Beyond this many rows, only failed routes are still shown. */
const ROWS_MAX = 20;
/** The most columns and routes that a reason names. With more, it omits the columns, and counts the routes. */
const NAMED_MAX = { columns: 3, routes: 2 };

/** The rows and reasons that the brief report has room for. */
export function briefScorecard(whole: Scorecard): Scorecard {
  const card = withFewFootnotes(whole);
  const failed = card.rows.filter(({ mark }) => mark === "fail").length;
  return withFewRows({ ...card, rows: card.rows.map(withMergedCells) }, Math.max(ROWS_MAX, failed));
}

/** A route without any trial gets its reason in place of a row of equal marks. */
function withMergedCells(row: ScoreRow): ScoreRow {
  const cells = row.cells.filter(({ mark }) => mark !== "impossible");
  const [kind, ...others] = grouped(cells, ({ mark, reason }) => `${mark} ${reason}`).values();
  const isUntested = cells.every(({ mark, trials }) => trials.length === 0 && ["skip", "inconclusive"].includes(mark));
  if (!isUntested || kind?.[0].reason === undefined || others.length > 0 || cells.length < 2) return row;
  return { ...row, footnote: undefined, cells: [], text: `not tested: ${kind[0].reason.replace(HEADING, "")}` };
}

/** Drops footnotes, and columns that apply to no route. With `hasFindings`, also drops the row for the whole run. */
export function bareScorecard(card: Scorecard, hasFindings: boolean): Scorecard {
  const occurs = (_: unknown, at: number): boolean =>
    card.rows.some(({ cells }) => (cells[at]?.mark ?? "impossible") !== "impossible");
  const rows = card.rows
    .map(withPassInWords)
    .filter(({ route }) => !hasFindings || route !== WHOLE_RUN)
    .map((row) => ({
      ...row,
      footnote: undefined,
      repeat: undefined,
      cells: row.cells.filter(occurs).map((cell) => ({ ...cell, footnote: undefined })),
    }));
  const marks = rows.flatMap((row) => [row, ...row.cells]).map(({ mark }) => mark);
  const legend = card.legend.filter((one) => marks.includes(one));
  const isPartly = rows.some(({ mark, cells }) => mark === "skip" && cells.some((one) => one.mark === "pass"));
  const meanings = isPartly ? { ...card.meanings, skip: "not or partly tested" } : card.meanings;
  return { ...card, columns: card.columns.filter(occurs), rows, footnotes: [], legend, meanings };
}

/** Replaces a row of dashes by a sentence if its trials have passed, which the dashes would hide. */
function withPassInWords(row: ScoreRow): ScoreRow {
  const hasOnlyDashes = row.cells.every(({ mark }) => mark === "skip" || mark === "impossible");
  const trials = row.cells.flatMap((one) => one.trials);
  const hasPassed = trials.length > 0 && trials.every(({ result }) => result === "right");
  if (!hasOnlyDashes || !hasPassed || !["pass", "skip"].includes(row.mark)) return row;
  return { ...row, cells: [], text: `${counted(trials.length, "trial")} passed, but no column had all its trials` };
}

interface Place {
  readonly route: string;
  readonly column?: string;
  readonly mark: Mark;
  readonly footnote?: number | undefined;
}

/** A reason gives its advice after an arrow, or in a second sentence. */
const ADVICE = / → |\. [A-Z]/;
/** Matches the prefix to remove from a reason, because the heading of its list says the same. */
const HEADING = /^(not tested: |the route is undecided, because )/;

/** Matches a reason that only refers to an open question. */
export const ASKS = /\ba question (about .* )?is open$|\banswer the question( about .*)?$/;

/**
 * One line for each reason, those with advice first. With `hasQuestions`, the questions are printed elsewhere, so
 * reasons that only refer to them are omitted.
 */
export function reasonsOfCells(
  { rows, footnotes }: Scorecard,
  hasQuestions: boolean,
): Record<"undecided" | "untested", readonly string[]> {
  const places = rows.flatMap((row): Place[] => [
    row,
    ...row.cells.map((cell) => ({ ...cell, route: row.route, column: cell.title })),
  ]);
  const reasons = [...grouped(places, ({ footnote }) => footnote)].flatMap(([number, same]) => {
    const text = footnotes[(number ?? 0) - 1];
    if (text === undefined) return [];
    if (hasQuestions && ASKS.test(text) && same.every(({ mark }) => mark === "inconclusive")) return [];
    const line = [placesText(same, rows), text.replace(HEADING, "")].filter(Boolean).join(": ");
    return { line, isAdvice: ADVICE.test(text), marks: same.map(({ mark }) => mark) };
  });
  reasons.sort((one, other) => Number(other.isAdvice) - Number(one.isAdvice));
  const lists = grouped(reasons, ({ marks }) => (["inconclusive", "skip"] as const).find((one) => marks.includes(one)));
  const linesOf = (mark: "inconclusive" | "skip") => (lists.get(mark) ?? []).map(({ line }) => line);
  return { undecided: linesOf("inconclusive"), untested: linesOf("skip") };
}

/** Names the cells that share a reason, such as `user, races of POST /orders`. */
function placesText(places: readonly Place[], rows: readonly ScoreRow[]): string {
  const columns = [...new Set(places.flatMap(({ column }) => column ?? []))];
  const routes = [...new Set(places.map(({ route }) => route))];
  const ofRoutes = routes.length > NAMED_MAX.routes ? counted(routes.length, "route") : routes.join(" and ");
  const parts = [columns.length <= NAMED_MAX.columns && columns.join(", "), routes.length < rows.length && ofRoutes];
  return parts.filter(Boolean).join(" of ");
}
