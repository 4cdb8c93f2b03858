/** What a trial changed since its checkpoint, and how two trials on one checkpoint differ. */
import { grouped } from "../../core/grouped.ts";
import { type Deadline, deadlineInWords, isSameDeadline } from "./deadline.ts";
import { plainPlaces } from "./plain-places.ts";
import type { Row } from "./store-state.ts";

export interface StateChange {
  /** A table, or the route of a dependency. */
  readonly place: string;
  readonly kind: "insert" | "update" | "delete" | "call";
  /** For an update or a delete: the key of the affected row. */
  readonly row?: string;
  /** The new values, such as `total` or `payload/amount`. New ids and times are masked, and long texts are hashed. */
  readonly cells: Row;
  /** For an update: the previous values of the changed cells. */
  readonly was?: Row;
  /** The row is a Redis key with an expiry, such as a cache entry, a session, or a lock. */
  readonly expires?: true;
  /** The new rows of the same play that each column names by their ids, numbered in each table: `orders#1`. */
  readonly refs?: Readonly<Record<string, readonly string[]>>;
  /** The exact future timestamps by column, such as the end of a paid period. `cells` rounds them to days. */
  readonly times?: Readonly<Record<string, Deadline>>;
}

/**
 * What differs between identical runs, by table or `table.column`:
 * the `value` that is written, whether there is a `write` at all, or the `time` of day.
 * `row`: a counter is spread over several rows of the table, so only its sum is compared.
 */
export type Varying = Readonly<Record<string, "value" | "write" | "time" | "row">>;

export type StateDifference = { readonly change: StateChange } & (
  | { readonly side: "extra" | "missing"; readonly column?: undefined }
  | {
      readonly side: "other";
      readonly column: string;
      readonly actual: string | null;
      readonly expected: string | null;
      /** For two timestamps of the same day: how many seconds the actual one is later than the expected one. */
      readonly laterBy?: number;
      /** For a broken reference: the table whose new row the cell should name. */
      readonly refersTo?: string;
    }
);

export type Changes = readonly StateChange[];

/** Sums are rounded to this many decimals, which removes the error of binary fractions. */
const SUM_DECIMALS = 8;

export function differencesBetween(actual: Changes, expected: Changes, varying: Varying): readonly StateDifference[] {
  const byRow = (all: Changes) =>
    grouped(
      withSums(
        all.filter(({ place }) => varying[place] !== "write"),
        varying,
      ),
      ({ kind, place, row }) => `${kind} ${place} ${row}`,
    );
  const [ofActual, ofExpected] = [byRow(actual), byRow(expected)];
  return [...new Set([...ofActual.keys(), ...ofExpected.keys()])].flatMap((row) =>
    differencesAmong(ofActual.get(row) ?? [], ofExpected.get(row) ?? [], varying),
  );
}

/** Names the table or column of a difference, such as `orders` or `accounts.balance`. */
export function siteOfDifference({ change: { place }, column }: StateDifference): string {
  return column === undefined ? place : `${place}.${column}`;
}

export function differenceInWords(difference: StateDifference): string {
  if (difference.side === "other")
    return `${siteOfDifference(difference)} is ${valueInWords(difference.actual)}, not ${valueInWords(difference.expected)}`;
  const { kind, place } = difference.change;
  const thing = kind === "call" ? "call to" : kind === "delete" ? "delete from" : "row in";
  return plainPlaces(
    difference.side === "extra" ? `there is one more ${thing} ${place}` : `a ${thing} ${place} is missing`,
  );
}

export function valueInWords(value: string | null): string {
  return value === null ? "empty" : isNumeric(value) || /^[[<]/.test(value) ? value : `"${value}"`;
}

export function isNumeric(value: string | null | undefined): boolean {
  return /^-?\d+(\.\d+)?$/.test(value ?? "");
}

/** Replaces the rows of each counter that is spread over a table by one update, from zero to their sum. */
function withSums(changes: Changes, varying: Varying): Changes {
  const isShard = ({ place, kind }: StateChange): boolean => varying[place] === "row" && kind !== "delete";
  if (!changes.some(isShard)) return changes;
  const totals = [...grouped(changes.filter(isShard), ({ place }) => place)].map(([place, rows]): StateChange => {
    const cells: Record<string, string> = {};
    for (const row of rows)
      for (const [column, value] of Object.entries(row.cells).filter(([, one]) => isNumeric(one))) {
        const sum = Number(cells[column] ?? 0) + Number(value) - Number(row.was?.[column] ?? 0);
        cells[column] = String(Number(sum.toFixed(SUM_DECIMALS)));
      }
    return { place, kind: "update", cells, was: Object.fromEntries(Object.keys(cells).map((one) => [one, "0"])) };
  });
  return [...changes.filter((one) => !isShard(one)), ...totals];
}

/** Inserted rows have no stable id, so equal rows are paired first, and then the most similar ones. */
function differencesAmong(actual: Changes, expected: Changes, varying: Varying): readonly StateDifference[] {
  const [extra, missing] = [new Set(actual), new Set(expected)];
  for (const one of actual) {
    const twin = expected.find((other) => missing.has(other) && otherCells(one, other, varying).length === 0);
    if (twin !== undefined && missing.delete(twin)) extra.delete(one);
  }
  const paired = [...extra]
    .flatMap((one) => [...missing].map((other) => ({ one, other, cells: otherCells(one, other, varying) })))
    .sort((first, second) => first.cells.length - second.cells.length)
    .filter(({ one, other }) => extra.has(one) && missing.delete(other) && extra.delete(one));
  return [
    ...paired.flatMap(({ cells }) => cells),
    ...[...extra].flatMap((change) => unpaired(change, "extra", varying)),
    ...[...missing].flatMap((change) => unpaired(change, "missing", varying)),
  ];
}

function otherCells(change: StateChange, other: StateChange, varying: Varying): readonly StateDifference[] {
  const ofActual = change.was || other.was ? { ...change.was, ...other.was, ...change.cells } : change.cells;
  const ofExpected = change.was || other.was ? { ...change.was, ...other.was, ...other.cells } : other.cells;
  const columns = [
    ...Object.keys(ofActual),
    ...Object.keys(ofExpected).filter((column) => !Object.hasOwn(ofActual, column)),
  ];
  return columns.flatMap((column) => {
    const [actual, expected] = [ofActual[column] ?? null, ofExpected[column] ?? null];
    if (actual === expected && !change.times?.[column] && !other.times?.[column]) return [];
    const varies = varying[`${change.place}.${column}`];
    const isEqual =
      actual === expected || varies === "write" || (varies === "value" && actual !== null && expected !== null);
    if (!isEqual) return { change, side: "other", column, actual, expected };
    return varies === undefined ? otherTime(change, column, change, other) : [];
  });
}

/**
 * Compares two timestamps of the same day. `sides` holds the actual and the expected change. An undefined entry means
 * that the timestamp is unchanged since the checkpoint.
 */
function otherTime(change: StateChange, column: string, ...sides: (StateChange | undefined)[]): StateDifference | [] {
  const [actual, expected] = sides.map((one) => one?.times?.[column]);
  const isKept = sides.some((one) => one?.cells[column] === undefined);
  if (actual && expected ? isSameDeadline(actual, expected) : !(actual ?? expected) || !isKept) return [];
  const laterBy = (actual?.ahead ?? 0) - (expected?.ahead ?? 0);
  return {
    change,
    side: "other",
    column,
    actual: deadlineInWords(actual),
    expected: deadlineInWords(expected),
    laterBy,
  };
}

function unpaired(change: StateChange, side: "extra" | "missing", varying: Varying): readonly StateDifference[] {
  if (change.kind !== "update") return [{ change, side }];
  return Object.entries(change.cells).flatMap(([column, value]) => {
    const varies = varying[`${change.place}.${column}`];
    const old = change.was?.[column] ?? null;
    if (varies === "write" || (old === value && varies !== undefined)) return [];
    if (old === value)
      return otherTime(change, column, ...(side === "extra" ? [change, undefined] : [undefined, change]));
    const [actual, expected] = side === "extra" ? [value, old] : [old, value];
    return { change, side: "other", column, actual, expected };
  });
}

/** The columns in which a lasting row goes from one word to another, whatever their names. A flag is no word. */
export function stateColumnsOf({ cells, was = {}, expires }: StateChange): readonly string[] {
  const isWord = (value: string | null | undefined): boolean =>
    /^(?!true$|false$)\p{L}[\p{L}_-]{1,31}$/u.test(value ?? "");
  return expires ? [] : Object.keys(was).filter((column) => isWord(was[column]) && isWord(cells[column]));
}
