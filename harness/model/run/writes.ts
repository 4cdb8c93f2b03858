/**
 * Summarises each operation's table writes, as read from the database's change stream. The summary contains no row
 * contents.
 */
import type { Micros } from "../target/operation.ts";

/** What one operation did to one table, or to one column of it. */
export interface Write {
  readonly table: string;
  /** Absent for the kinds `rows` and `deleted`. A path inside a JSON column is appended, as in `payload/credit`. */
  readonly column?: string;
  /**
   * What the operation did:
   * - `rows`: inserted rows.
   * - `deleted`: deleted rows that it had not inserted.
   * - `sum`: added to a number, a list, or a text.
   * - `state`: changed a value in a row that it had not inserted.
   */
  readonly kind: "rows" | "deleted" | "sum" | "state";
  /** The net result: inserts minus deletes, the change of the sum, or the number of deleted or changed rows. */
  readonly net: number;
  /** The number of transactions that contributed to this write. */
  readonly commits: number;
  /** The number of inserted rows that were deleted again. Absent if it is zero. */
  readonly deleted?: number;
  /** The sum of the numbers that the inserted rows copy from the request. Absent if they copy none. */
  readonly amount?: number;
  /** The number of later transactions that updated the inserted rows. Absent if it is zero. */
  readonly updates?: number;
  /** The rows expire, like Redis keys with a TTL. */
  readonly isTemporary?: true;
  /**
   * The number of rows in each final state. A state is a hash of the columns that were equal in all sample requests.
   * Only for the kinds `rows` and `state`.
   */
  readonly states?: Readonly<Record<string, number>>;
}

/** Evidence on the purpose of the rows that a sample request wrote. */
export type Trait =
  /**
   * The rows contain the operation's marker or one of its ids. Other rows are attributed by their key or their
   * transaction.
   */
  | "named"
  /** A column's whole value is the operation's marker. */
  | "marker"
  /** The rows contain the idempotency key, or the whole response. */
  | "key"
  /** The same transaction also writes a row with the trait `key`. */
  | "with-key"
  /** A stored number is proportional to the amount in the request. */
  | "amount"
  /** Only their commit time links the rows to the sample request. */
  | "untied"
  /** The rows have columns such as `fingerprint` or `response_body`. */
  | "key-columns"
  /** The response contains the primary key of one of the rows. */
  | "in-response"
  /** The rows contain the request's path, or its method and route. */
  | "request"
  /** The rows refer to another row of the operation. */
  | "link"
  /** The rows contain a number that is not an id, a time, or a size. */
  | "quantity"
  /** The column was set to the time of the write. */
  | "stamp"
  /** The rows were committed after the response. */
  | "late"
  /** The rows were inserted, and then updated after the response. */
  | "late-update"
  /** The rows are file entries in a folder that other environments also write to. */
  | "shared-folder"
  /** Another environment may overwrite the same files. */
  | "shared-file"
  /**
   * In a load test: follow-up messages were sent, and the request's rows were updated before those messages were
   * acknowledged.
   */
  | "followed";

export interface SampleWrite extends Write {
  readonly traits: readonly Trait[];
  /** How many transactions inserted the same rows, ignoring ids and times. Default: 1. */
  readonly copies?: number;
  /** Numbers that identify the transactions of this write. */
  readonly transactions: readonly number[];
}

/**
 * A sample request, which is sent alone before the first scenario to learn what an operation writes. It lists all
 * writes committed during that time.
 */
export interface Sample {
  readonly endpoint: string;
  /**
   * - `once`: the default request.
   * - `retried`: the request was sent again with the same key.
   * - `again`: the request was sent again with a new key.
   * - `varied`: the request had another amount.
   * - `other`: a GET of the same path, which is not an operation.
   */
  readonly kind: "once" | "retried" | "again" | "varied" | "other";
  /** The request's path and body without its marker, key, and ids (see `requestShape`). */
  readonly request: string;
  readonly writes: readonly SampleWrite[];
}

export interface Span {
  readonly from: Micros;
  readonly until: Micros;
}

/** A group of transactions that made equal writes and cannot be attributed to an operation. */
export interface Untied {
  readonly writes: readonly Write[];
  /** The commit time of each transaction. */
  readonly spans: readonly Span[];
  /** Each span may cover several transactions, because the store has no transaction log. */
  readonly isMerged?: true;
}

/** What the target file says about tables. Names are as `nameOfWrite` gives them. */
export interface TableRules {
  readonly count: readonly string[];
  readonly ignore: readonly string[];
  /** The tables and columns that only some operations write. Absent if the target file lists none. */
  readonly sometimes?: readonly string[];
  /** Tables that the queries of `effects` and `totals` read. */
  readonly queried: readonly string[];
  /** Tables that the query of `records` reads. */
  readonly records: readonly string[];
}

/** All table writes that the database change streams of one environment have reported so far. */
export interface TableReading {
  /**
   * The writes by operation. Operations with equal writes share an entry. Null if the change stream could not be read.
   */
  readonly written: readonly { readonly writes: readonly Write[]; readonly references: readonly string[] }[] | null;
  /** The changes that are attributed to no operation. Absent if they were not recorded. */
  readonly untied?: readonly Untied[];
  /**
   * Set if the reading covers one time window of a load test. It then omits unattributed changes, which are summed over
   * the whole load.
   */
  readonly ofLoad?: {
    /** The operations whose requests have varying values. */
    readonly varied: readonly string[];
    /**
     * The tables whose changes can be attributed without a response, because their transaction contains the marker or
     * the key.
     */
    readonly traced: readonly string[];
  };
  /**
   * The periods in which setup requests and unrecorded requests ran. Their writes are not attributed to any operation.
   */
  readonly setups?: readonly Span[];
  /**
   * The attempts whose response has an id that matches no row, although the sample responses refer to a row of
   * `tables`.
   */
  readonly unstored?: readonly { readonly attempt: string; readonly tables: readonly string[] }[];
  /** True if the background writes had stopped at the time of this reading. */
  readonly quiet: boolean;
  /** The tables with continuing writes if `quiet` is false. If absent, writes may have continued in any table. */
  readonly busy?: readonly string[];
  /** Sentences that say what was not watched, and why. */
  readonly omitted: readonly string[];
  /** The writes that the watch may have missed. Absent if there are none. */
  readonly gaps?: WatchGaps;
  /** The files whose changes were recorded only in part, named in the format of `tables.ignore`. */
  readonly lost?: readonly string[];
  /** Only the first environment of a run has samples. */
  readonly samples: readonly Sample[];
  readonly rules: TableRules;
}

export interface WatchGaps {
  /** The stores that were not watched, because Idemproof does not support their kind. */
  readonly stores?: readonly string[];
  /** Some store or file was not watched, because its kind is unsupported or the watch failed. */
  readonly missesWrites?: boolean;
  readonly unread?: readonly UnreadWrite[];
  /** The tables that no change log shows, and that changed during the sample requests. */
  readonly unseen?: readonly string[];
  readonly isStreamLost?: boolean;
}

/** A write that a store has made, and whose value the run could not read. */
export interface UnreadWrite {
  readonly table: string;
  readonly command: string;
}

/** Names the written table or column, such as `orders` or `accounts.balance`. */
export function nameOfWrite({ table, column }: Pick<Write, "table" | "column">): string {
  return column === undefined ? table : `${table}.${column}`;
}

/**
 * Whether a list such as `tables.count` or `tables.ignore` covers this write. Quotes and the schema `public` are
 * optional in the list.
 */
export function isListed(names: readonly string[], write: Pick<Write, "table" | "column">): boolean {
  const [column] = write.column?.split("/") ?? [];
  const own = [write.table, nameOfWrite(write), `${write.table}.${column}`];
  return names.some(
    (name) => own.includes(name.replaceAll('"', "").replace(/^public\./, "")) || coversFiles(name, write.table),
  );
}

/** Whether the file pattern `name` matches. `*` matches any text, and a folder matches everything inside it. */
function coversFiles(name: string, table: string): boolean {
  if (!isFile(name) || !isFile(table)) return false;
  const parts = name
    .replace(/^file:\.\//, FILE_TABLE)
    .replace(/\/$/, "")
    .split("*");
  return new RegExp(`^${parts.map((part) => part.replace(/[^\w/:]/g, "\\$&")).join(".*")}(/|$)`).test(table);
}

/** Formats the target file line that adds names to a `tables` list, keeping the list's current entries. */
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
 * The lines of the target file that answer a question about writes, except those that it already has. `mayLack` means
 * that the question is also about a missing write.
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
    ...offer("if it matters, to fail the run", "count"),
    ...(mayLack ? offer("if it may be missing, but never doubled", "sometimes") : []),
    ...offer("if it is a log, to ignore it", "ignore"),
  ];
}

/**
 * Redis keys with a common pattern count as one table, such as `redis:balance:*`. So do files: `file:uploads/*.csv`.
 */
export const REDIS_TABLE = "redis:";
export const FILE_TABLE = "file:";

export function isInRedis({ table }: Pick<Write, "table">): boolean {
  return table.startsWith(REDIS_TABLE);
}

export function isFile(table: string): boolean {
  return table.startsWith(FILE_TABLE);
}

/** The singular and plural noun for messages: a file has entries, and a table has rows. */
export function rowWordsOf(table: string): readonly [one: string, several: string] {
  return isFile(table) ? ["entry", "entries"] : ["row", "rows"];
}

/** Whether the name is a pattern of Redis keys or files. It then has no schema, and may contain any character. */
export function isPattern(table: string): boolean {
  return table.startsWith(REDIS_TABLE) || table.startsWith(FILE_TABLE);
}

/** The lower-case table name without its schema, which is how the tables of a query are recorded. */
export function baseNameOf(table: string): string {
  return (isPattern(table) ? table : table.slice(table.lastIndexOf(".") + 1)).toLowerCase();
}

export type Site = Pick<Write, "table" | "column" | "kind">;

export function writeOf<One extends Site>({ table, column, kind }: Site, writes: readonly One[]): One | undefined {
  return writes.find((one) => one.table === table && one.column === column && one.kind === kind);
}

/** Whether every retry after a success repeated this write. `samples` belong to one operation. */
export function isRepeatedByRetries(site: Site, samples: readonly Sample[]): boolean {
  const timesIn = (kind: Sample["kind"]): number[] =>
    samples.flatMap((one) => {
      const { commits = 0, net = 0, deleted = 0 } = writeOf(site, one.writes) ?? {};
      // Counts rows as well as commits, because a log may commit the rows of several requests together.
      return one.kind === kind ? Math.max(commits, site.kind === "rows" ? net + deleted : 0) : [];
    });
  const retried = timesIn("retried");
  // Compares with the median, because a background job may add writes to a few samples.
  const once = timesIn("once").sort((one, other) => one - other);
  return retried.length > 0 && Math.min(...retried) > (once[once.length >> 1] ?? 0);
}
