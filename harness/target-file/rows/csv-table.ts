/**
 * Reads CSV as spreadsheets save it. Error messages never show a cell, because it may hold a token.
 *
 * `csv-parse` splits the rows. Its `columns` and `delimiter_auto` cannot find the header: they refuse a title above it,
 * and a single column with `1,50`. They also keep a row of totals, which would be sent as a request.
 */

import { CsvError, parse } from "csv-parse/sync";
import { counted } from "../../core/counted.ts";
import { columnIdOf, type DataTable, type WantedColumns } from "./data-table.ts";
import { DataMistake } from "./data-text.ts";
import { isSumRow } from "./sum-row.ts";

const DELIMITERS = [",", ";", "\t", "|"];
/**
 * A delimiter that never occurs in text. It is used for a file with one column, whose cells may contain a decimal
 * comma.
 */
const NO_DELIMITER = "\0";
/** How many lines to search for the header, because a title and notes may precede it. */
const HEADER_LINES_MAX = 30;

interface Header {
  /** The index of the header line, counted from 0. */
  readonly index: number;
  readonly delimiter: string;
  readonly ids: readonly string[];
}

export function csvTable(text: string, wanted: WantedColumns): DataTable {
  const header = headerOf(text.split("\n", HEADER_LINES_MAX), wanted);
  const { delimiter, ids } = header;
  const places = [...new Set([...wanted.needed, ...wanted.optional].map(columnIdOf))]
    .filter((id) => ids.includes(id))
    .map((id) => ({ id, place: ids.indexOf(id), cells: [] as string[] }));
  const twice = places.find(({ id, place }) => ids.lastIndexOf(id) !== place);
  if (twice !== undefined) throw new DataMistake(header.index + 1, `found two columns ${twice.id}, expected one`);
  const lines: number[] = [];
  const body = text.replace(new RegExp(`^(?:[^\\n]*(?:\\n|$)){${header.index + 1}}`), "");
  const lastOfBody = lineCountOf(body);
  let line = header.index + 2;
  let previous: readonly string[] = [];
  const isData = (row: readonly string[]): boolean => {
    const isHeaderAgain = places.every(({ id, place }) => columnIdOf(row[place] ?? "") === id);
    const isComment = row[0]?.startsWith("#") === true && row.length === 1 && ids.length > 1;
    return !isHeaderAgain && !isComment && row.some((cell) => cell !== "");
  };
  const readAbove = (): readonly (readonly string[])[] => {
    const rows: (readonly string[])[] = [];
    eachRow(body, delimiter, (row, lastLine) => lastLine < lastOfBody && isData(row) && rows.push(row));
    return rows;
  };
  const onRow = (row: readonly string[], lastLine: number): void => {
    const own = line;
    line = header.index + lastLine + 2;
    if (!isData(row) || (lastLine >= lastOfBody && isSumRow(row, previous, readAbove))) return;
    previous = row;
    const isShort = places.some(({ place }) => place >= row.length);
    if (isShort || row.slice(ids.length).some((cell) => cell !== "")) {
      const advice = isShort ? "" : `: put a value with ${nameOf(delimiter)} in quotes`;
      throw new DataMistake(
        own,
        `found ${counted(row.length, "cell")}, expected ${ids.length}, one for each column${advice}`,
      );
    }
    lines.push(own);
    for (const { place, cells } of places) cells.push(row[place] ?? "");
  };
  try {
    eachRow(body, delimiter, onRow);
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new DataMistake(line, 'found a quote that does not end its cell, expected "" for a quote within quotes');
  }
  return { lines, cells: new Map(places.map(({ id, cells }) => [id, cells])), delimiter };
}

/** Counts the lines, without empty rows at the end. */
function lineCountOf(body: string): number {
  return body.split("\n").findLastIndex((line) => /[^\s,;|"]/.test(line)) + 1;
}

/** Finds the header, which is the first line that names all required columns, and detects its delimiter. */
function headerOf(lines: readonly string[], { needed, optional }: WantedColumns): Header {
  const named = /^"?sep=(.)"?[,;\t]*\s*$/i.exec(lines[0] ?? "")?.[1];
  const names = needed.length > 0 ? needed : optional;
  const lackingIn = ({ ids }: Header): readonly string[] => names.filter((name) => !ids.includes(columnIdOf(name)));
  const headers = lines.map((line, index): Header => {
    const readings = (named === undefined ? [NO_DELIMITER, ...DELIMITERS] : [named]).map((delimiter) => ({
      index,
      delimiter,
      ids: cellsIn(line, delimiter).map(columnIdOf),
    }));
    return readings.reduce((best, one) =>
      (lackingIn(best).length - lackingIn(one).length || one.ids.length - best.ids.length) > 0 ? one : best,
    );
  });
  const header = headers.reduce((best, one) => (lackingIn(one).length < lackingIn(best).length ? one : best));
  const lacking = lackingIn(header);
  if (lacking.length === 0) return header;
  // Show the line only if it has one of the names. Otherwise it may be a data row with a token.
  const has = lacking.length < names.length ? `, which has ${header.ids.filter(Boolean).join(", ")}` : "";
  const expected = `each \${row.name} of the target file in the line with the names of the columns${has}`;
  throw new DataMistake(header.index + 1, `found no column ${lacking.join(", ")}, expected ${expected}`);
}

function cellsIn(line: string, delimiter: string): readonly string[] {
  let cells: readonly string[] = [];
  try {
    eachRow(line, delimiter, (row) => {
      cells = row;
    });
  } catch {
    // With this delimiter, the line is not a header.
  }
  return cells;
}

function eachRow(text: string, delimiter: string, onRow: (row: readonly string[], lastLine: number) => void): void {
  parse(text, {
    delimiter,
    record_delimiter: "\n",
    trim: true,
    // Allow a quote inside an unquoted cell, as in `5" nails`.
    relax_quotes: true,
    relax_column_count: true,
    on_record: (row: string[], { lines }) => {
      onRow(
        row.map((cell) => cell.trim()),
        lines,
      );
      return null;
    },
  });
}

function nameOf(delimiter: string): string {
  return delimiter === "\t" ? "a tab" : `"${delimiter}"`;
}
