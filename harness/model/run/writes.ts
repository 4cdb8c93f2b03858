/** What operations wrote to the tables of a database, as its change stream showed it. It holds no text of any row. */
import type { Micros } from "../target/operation.ts";

/** What one operation did to one table, or to one column of it. */
export interface Write {
  readonly table: string;
  /** Left out for `rows` and `deleted`. A place within JSON follows the column, as in `payload/credit`. */
  readonly column?: string;
  /**
   * `rows`: it inserted rows. `deleted`: it deleted rows that it had not inserted. `sum`: it added to a number, a list, or
   * a text. `state`: it gave a row that it had not inserted another value.
   */
  readonly kind: "rows" | "deleted" | "sum" | "state";
  /** What is left of it: inserts minus deletes, the change of the sum, or the rows that are gone or differ. */
  readonly net: number;
  /** How many transactions made it. */
  readonly commits: number;
  /** Inserted rows that were deleted again. Left out: none. */
  readonly deleted?: number;
  /** The sum of the numbers that the inserted rows copy from the request. Left out: none, or an older release. */
  readonly amount?: number;
  /** How many later transactions updated the inserted rows. Left out: none, or an older release. */
  readonly updates?: number;
  /** Its rows expire, as keys of Redis with a TTL do. */
  readonly isTemporary?: true;
  /** How many of the rows ended in each state, by a hash of the values on which the samples agree. Only for `rows` and `state`. */
  readonly states?: Readonly<Record<string, number>>;
}

/** What the rows of a sample show about their purpose. */
export type Trait =
  /** They hold the operation's marker, or an id of the operation. Other rows are tied by their key or their transaction. */
  | "named"
  /** A column holds the marker alone. */
  | "marker"
  /** They hold the key, or the whole response. */
  | "key"
  /** Their transaction also writes such a row. */
  | "with-key"
  /** A number changed in proportion when the request had another amount. */
  | "amount"
  /** Only a window shows that they belong to the sample. */
  | "untied"
  /** They have columns such as `fingerprint` or `response_body`. */
  | "key-columns"
  /** The response names a row by its primary key. */
  | "in-response"
  /** They hold the path of the request, or its method and route. */
  | "request"
  /** They refer to another row of the operation. */
  | "link"
  /** They hold a number that is not an id, time, or size. */
  | "quantity"
  /** The column was set to the time of the write. */
  | "stamp"
  /** They were committed after the response. */
  | "late"
  /** They were inserted, and updated after the response. */
  | "late-update"
  /** They are in files of a folder that other environments write to. */
  | "shared-folder"
  /** Another environment may overwrite those very files. */
  | "shared-file"
  /** In a load: messages followed the request, and its rows were updated by the time of their acknowledgements. */
  | "followed";

export interface SampleWrite extends Write {
  readonly traits: readonly Trait[];
  /** Several transactions inserted the same rows, apart from their ids and times. Left out: one. */
  readonly copies?: number;
  /** Equal numbers are one transaction. */
  readonly transactions: readonly number[];
}

/** A request before the first scenario, with everything that was committed while it was the only one in flight. */
export interface Sample {
  readonly endpoint: string;
  /**
   * `once`: the plain request. `retried`: it was sent again with its key. `again`: it was sent again with a new key.
   * `varied`: it had another amount. `other`: a GET of the same path, which is no operation.
   */
  readonly kind: "once" | "retried" | "again" | "varied" | "other";
  /** The request without its names and ids (`requestShape`). */
  readonly request: string;
  readonly writes: readonly SampleWrite[];
}

export interface Span {
  readonly from: Micros;
  readonly until: Micros;
}

/** Transactions that name no operation, and that wrote the same. */
export interface Untied {
  readonly writes: readonly Write[];
  /** When each was committed. */
  readonly spans: readonly Span[];
  /** Each can stand for several transactions, because the store has no log. */
  readonly isMerged?: true;
}

/** What the target file says about tables. Names are as `nameOfWrite` gives them. */
export interface TableRules {
  readonly count: readonly string[];
  readonly ignore: readonly string[];
  /** Left out if the file has none. */
  readonly sometimes?: readonly string[];
  /** Tables that the queries of `effects` and `totals` read. */
  readonly queried: readonly string[];
  /** Tables that the query of `records` reads. */
  readonly records: readonly string[];
}

/** All that the change streams of one environment showed, up to its last reading. */
export interface TableReading {
  /** Operations that wrote the same share an entry. Null: the stream could not be read. */
  readonly written: readonly { readonly writes: readonly Write[]; readonly references: readonly string[] }[] | null;
  /** All other changes. Left out by releases that dropped them. */
  readonly untied?: readonly Untied[];
  /**
   * It is a window of a load. The changes that name no operation are left out, and the load adds them up as a whole.
   */
  readonly ofLoad?: {
    /** The operations whose requests have varying values. */
    readonly varied: readonly string[];
    /** The tables whose changes have the marker or the key in their transaction, and so need no response for their tie. */
    readonly traced: readonly string[];
  };
  /** When setups and unrecorded requests ran. What they write belongs to no operation. */
  readonly setups?: readonly Span[];
  /** Attempts whose response has an id that no row has, where the responses of the samples name a row of `tables`. */
  readonly unstored?: readonly { readonly attempt: string; readonly tables: readonly string[] }[];
  /** Writes that come after the response had stopped. */
  readonly quiet: boolean;
  /** If not: the tables in which they went on. Left out: they may have gone on in any. */
  readonly busy?: readonly string[];
  /** What was not watched, and why, in sentences. */
  readonly omitted: readonly string[];
  /** Older histories lack it, so read it with `gapsIn`. */
  readonly gaps?: WatchGaps;
  /** The files whose changes are not complete, as `tables.ignore` would name them. */
  readonly lost?: readonly string[];
  /** Only the first environment of a run has samples. */
  readonly samples: readonly Sample[];
  readonly rules: TableRules;
}

export interface WatchGaps {
  /** The stores of a kind that no run can watch. */
  readonly stores?: readonly string[];
  /** It has such a store, or a store or file that it failed to watch. */
  readonly missesWrites?: boolean;
  readonly unread?: readonly UnreadWrite[];
  readonly isStreamLost?: boolean;
}

/** A write that a store has made, and whose value the run could not read. */
export interface UnreadWrite {
  readonly table: string;
  readonly command: string;
}

/** `orders`, or `accounts.balance`. */
export function nameOfWrite({ table, column }: Pick<Write, "table" | "column">): string {
  return column === undefined ? table : `${table}.${column}`;
}

/** Does a name of `tables.count` or `tables.ignore` cover this write? The schema `public` and quotes may be left out. */
export function isListed(names: readonly string[], write: Pick<Write, "table" | "column">): boolean {
  const [column] = write.column?.split("/") ?? [];
  const own = [write.table, nameOfWrite(write), `${write.table}.${column}`];
  return names.some(
    (name) => own.includes(name.replaceAll('"', "").replace(/^public\./, "")) || coversFiles(name, write.table),
  );
}

/** In the name of files, `*` stands for any text. A folder covers all that is below it. */
function coversFiles(name: string, table: string): boolean {
  if (!isFile(name) || !isFile(table)) return false;
  const parts = name
    .replace(/^file:\.\//, FILE_TABLE)
    .replace(/\/$/, "")
    .split("*");
  return new RegExp(`^${parts.map((part) => part.replace(/[^\w/:]/g, "\\$&")).join(".*")}(/|$)`).test(table);
}

/** The line for the target file, including the names that it already lists. */
export function lineFor(
  list: "count" | "sometimes" | "ignore",
  rules: TableRules,
  ...added: readonly string[]
): string {
  const names = [...new Set([...(rules[list] ?? []), ...added])];
  return `tables.${list}: [${names.map(listItem).join(", ")}]`;
}

export function listItem(name: string): string {
  return /^[\w.]+$/.test(name) ? name : JSON.stringify(name);
}

/**
 * The lines that answer a question about writes, except those that the file has already. `mayLack`: the question is also
 * about a missing write.
 */
export function choicesFor(
  names: readonly string[],
  rules: TableRules,
  mayLack = false,
): readonly { readonly when: string; readonly line: string }[] {
  const offer = (when: string, list: Parameters<typeof lineFor>[0]) => {
    const line = lineFor(list, rules, ...names);
    return line === lineFor(list, rules) ? [] : [{ when, line }];
  };
  return [
    ...offer("if it is an effect", "count"),
    ...(mayLack ? offer("if only some operations write it", "sometimes") : []),
    ...offer("if it is a log", "ignore"),
  ];
}

/** Keys of Redis that have one pattern are one table, such as `redis:balance:*`. So are files: `file:uploads/*.csv`. */
export const REDIS_TABLE = "redis:";
export const FILE_TABLE = "file:";

export function isInRedis({ table }: Pick<Write, "table">): boolean {
  return table.startsWith(REDIS_TABLE);
}

export function isFile(table: string): boolean {
  return table.startsWith(FILE_TABLE);
}

/** For messages. A file has entries where a table has rows. */
export function rowWordsOf(table: string): readonly [one: string, several: string] {
  return isFile(table) ? ["entry", "entries"] : ["row", "rows"];
}

/** Such a name has no schema, and may hold any character. */
export function isPattern(table: string): boolean {
  return table.startsWith(REDIS_TABLE) || table.startsWith(FILE_TABLE);
}

/** Without its schema, as the tables of a query are known. */
export function baseNameOf(table: string): string {
  return (isPattern(table) ? table : table.slice(table.lastIndexOf(".") + 1)).toLowerCase();
}

export type Site = Pick<Write, "table" | "column" | "kind">;

export function writeOf<One extends Site>({ table, column, kind }: Site, writes: readonly One[]): One | undefined {
  return writes.find((one) => one.table === table && one.column === column && one.kind === kind);
}

/** Did every retry after a success write it again? `samples`: those of one operation. */
export function isRepeatedByRetries(site: Site, samples: readonly Sample[]): boolean {
  const timesIn = (kind: Sample["kind"]): number[] =>
    samples.flatMap((one) => {
      const { commits = 0, net = 0, deleted = 0 } = writeOf(site, one.writes) ?? {};
      // A log may commit the lines of several requests together.
      return one.kind === kind ? Math.max(commits, site.kind === "rows" ? net + deleted : 0) : [];
    });
  const retried = timesIn("retried");
  // A background job can add to any sample, but hardly to most.
  const once = timesIn("once").sort((one, other) => one - other);
  return retried.length > 0 && Math.min(...retried) > (once[once.length >> 1] ?? 0);
}
