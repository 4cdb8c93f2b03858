/** What operations wrote to the tables of a database, as its change stream showed it. It holds no text of any row. */

/** What one operation did to one table, or to one column of it. */
export interface Write {
  readonly table: string;
  /** Left out for `rows`. */
  readonly column?: string;
  /** `rows`: it inserted rows. `sum`: it changed the sum of a column. `state`: it changed a status or a flag. */
  readonly kind: "rows" | "sum" | "state";
  /** What is left of it: inserts minus deletes, the change of the sum, or the rows whose state differs. */
  readonly net: number;
  /** How many transactions made it. */
  readonly commits: number;
  /** Inserted rows that were deleted again. Left out: none. */
  readonly deleted?: number;
  /** How many of the rows ended in each state, by a hash of their statuses, flags, kinds, and signs. Left out for `sum`. */
  readonly states?: Readonly<Record<string, number>>;
}

/** What the rows of a sample show about their purpose. */
export type Trait =
  /** They hold the operation's marker, or an id of the operation. Other rows are tied by their key or their transaction. */
  | "named"
  /** A column holds the marker alone. */
  | "marker"
  | "key"
  /** They have columns such as `fingerprint` or `response_body`. */
  | "key-columns"
  /** The response names a row by its primary key. */
  | "in-response"
  /** They hold the method, the path, or the status of the request. */
  | "request"
  /** They refer to another row of the operation. */
  | "link"
  /** They hold a number that is not an id, time, or size. */
  | "quantity"
  /** They were committed after the response. */
  | "late";

export interface SampleWrite extends Write {
  readonly traits: readonly Trait[];
  /** Equal numbers are one transaction. */
  readonly transactions: readonly number[];
}

/** A plain request that succeeded before the first scenario. */
export interface Sample {
  readonly endpoint: string;
  /** `retried`: it was sent again with its key. `again`: it was sent again with a new key. */
  readonly kind: "once" | "retried" | "again";
  /** The request without its names and ids (`requestShape`). */
  readonly request: string;
  readonly writes: readonly SampleWrite[];
}

/** What the target file says about tables. Names are as `nameOfWrite` gives them. */
export interface TableRules {
  readonly count: readonly string[];
  readonly ignore: readonly string[];
  /** Tables that the queries of `effects` and `totals` read. */
  readonly queried: readonly string[];
  /** Tables that the query of `records` reads. */
  readonly records: readonly string[];
}

/** All that the change streams of one environment showed, up to its last reading. */
export interface TableReading {
  /** Operations that wrote the same share an entry. Null: the stream could not be read. */
  readonly written: readonly { readonly writes: readonly Write[]; readonly references: readonly string[] }[] | null;
  /** Writes that come after the response had stopped. */
  readonly quiet: boolean;
  /** What was not watched, and why, in sentences. */
  readonly omitted: readonly string[];
  /** Only the first environment of a run has samples. */
  readonly samples: readonly Sample[];
  readonly rules: TableRules;
}

/** `orders`, or `accounts.balance`. */
export function nameOfWrite({ table, column }: Pick<Write, "table" | "column">): string {
  return column === undefined ? table : `${table}.${column}`;
}

/** Does a name of `tables.count` or `tables.ignore` cover this write? The schema `public` and quotes may be left out. */
export function isListed(names: readonly string[], write: Pick<Write, "table" | "column">): boolean {
  const own = [write.table, nameOfWrite(write)];
  return names.some((name) => own.includes(name.replaceAll('"', "").replace(/^public\./, "")));
}

/** Without its schema, as the tables of a query are known. */
export function baseNameOf(table: string): string {
  return table.slice(table.lastIndexOf(".") + 1).toLowerCase();
}
