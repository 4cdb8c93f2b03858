/** Follows the binary log of a server as a replica does, also across its restarts. */
import { randomInt } from "node:crypto";
import ZongJi, { type AnyBinlogEvent, type RowData } from "@vlasky/zongji";
import { bytesIn, checkChanges } from "../changes/change-limits.ts";
import { removalIn, writesRows } from "./logged-statements.ts";
import { EXACT_VALUES } from "./session.ts";

const RECONNECT_MS = 100;
/**
 * The bits reserved for the offset within a log file. A file has at most about 1 GB, unless a single transaction is
 * larger.
 */
const OFFSET_BITS = 40n;

export interface LogPlace {
  readonly filename: string;
  readonly position: number;
}

/** A row change. If both rows are null, it is a `truncate`. */
export interface LoggedRow {
  readonly table: string;
  readonly before: RowData | null;
  readonly after: RowData | null;
}

export interface LoggedCommit {
  readonly position: bigint;
  readonly arrivedMs: number;
  readonly rows: readonly LoggedRow[];
}

/** Combines the file's number, as in `binlog.000002`, and the offset into one comparable position. */
export function positionOf({ filename, position }: LogPlace): bigint {
  return (BigInt(filename.replace(/.*\./, "")) << OFFSET_BITS) + BigInt(position);
}

export class BinlogStream implements Disposable {
  /** The log position up to which all commits have been received. */
  reached = 0n;
  /** The last connection error, or null if the stream has advanced since then. */
  error: Error | null = null;
  /** The fatal error that ended the stream: an unreadable event, or too many rows. */
  failure: unknown = null;
  /** True if a write was logged in statement format, so that its rows are unknown. */
  hasStatements = false;
  readonly dropped = new Set<string>();
  readonly #commits: LoggedCommit[] = [];
  /** The number and size of the rows that have arrived since the last `takeCommits`. */
  #held = { rows: 0, bytes: 0 };
  readonly #url: string;
  readonly #database: string;
  /** The id is random, because the server disconnects another replica with the same id. */
  readonly #serverId = randomInt(2 ** 30, 2 ** 31);
  /** The rows of XA transactions that await their commit. */
  readonly #prepared = new Map<string, LoggedRow[]>();
  readonly #savepoints = new Map<string, number>();
  #rows: LoggedRow[] = [];
  #filename: string;
  #resumeAt: LogPlace;
  #replica: ZongJi | null = null;
  #retry: NodeJS.Timeout | undefined;

  constructor(url: string, database: string, from: LogPlace) {
    this.#url = url;
    this.#database = database;
    this.#resumeAt = from;
    this.#filename = from.filename;
    this.#connect();
  }

  /** Removes and returns the commits that have arrived since the last call. */
  takeCommits(): readonly LoggedCommit[] {
    this.#held = { rows: 0, bytes: 0 };
    return this.#commits.splice(0);
  }

  #connect(): void {
    const replica = new ZongJi({ uri: this.#url, ...EXACT_VALUES });
    this.#replica = replica;
    this.#rows = [];
    replica.on("binlog", (event) => {
      try {
        if (replica === this.#replica) this.#take(event);
      } catch (error) {
        this[Symbol.dispose]();
        [this.failure, this.#rows, this.#commits.length] = [error, [], 0];
      }
    });
    replica.on("error", (error) => {
      if (replica !== this.#replica) return;
      this[Symbol.dispose]();
      this.error = error;
      this.#retry = setTimeout(() => this.#connect(), RECONNECT_MS);
    });
    replica.start({ ...this.#resumeAt, serverId: this.#serverId, includeSchema: { [this.#database]: true } });
  }

  #take(event: AnyBinlogEvent): void {
    const isRotation = "position" in event && event.getEventName() === "rotate";
    if (isRotation) this.#filename = event.binlogName;
    const place = { filename: this.#filename, position: isRotation ? Number(event.position) : event.nextPosition };
    if ("rows" in event) this.#addRows(event);
    const ended = this.#endedBy(event);
    const position = positionOf(place);
    if (ended !== null) {
      if (ended.length > 0) this.#commits.push({ position, arrivedMs: Date.now(), rows: ended });
      [this.#rows, this.#resumeAt] = [[], place];
    }
    if (position > this.reached) [this.reached, this.error] = [position, null];
  }

  #addRows(event: Extract<AnyBinlogEvent, { rows: unknown }>): void {
    const table = event.tableMap[event.tableId]?.tableName ?? "";
    const kind = event.getEventName();
    for (const row of event.rows as RowData[]) {
      if (kind === "updaterows") this.#rows.push({ table, ...(row as Omit<LoggedRow, "table">) });
      else this.#rows.push({ table, before: null, after: null, [kind === "writerows" ? "after" : "before"]: row });
      const { before = null, after = null } = this.#rows.at(-1) ?? {};
      this.#held.bytes += bytesIn(after ?? before);
    }
    this.#held.rows += event.rows.length;
    checkChanges(this.#held.rows, this.#held.bytes);
  }

  /** The rows that this event commits, or null if it ends no transaction. */
  #endedBy(event: AnyBinlogEvent): readonly LoggedRow[] | null {
    if (event.getEventName() === "xid") return this.#rows;
    if ("onePhase" in event) return event.onePhase ? this.#rows : [];
    if (!("query" in event)) return null;
    const [, verb, name = ""] =
      /^(COMMIT|ROLLBACK TO|ROLLBACK|SAVEPOINT|XA END|XA COMMIT) ?(.*)/.exec(event.query) ?? [];
    if (verb === "COMMIT") return this.#rows;
    if (verb === "ROLLBACK") return [];
    if (verb === "XA COMMIT") return this.#prepared.get(name.replace(/ ONE PHASE$/, ""))?.splice(0) ?? [];
    if (verb === "XA END") this.#prepared.set(name, this.#rows);
    if (verb === "SAVEPOINT") this.#savepoints.set(name, this.#rows.length);
    if (verb === "ROLLBACK TO") this.#rows.splice(this.#savepoints.get(name) ?? 0);
    if (event.schema === this.#database && writesRows(event.query)) this.hasStatements = true;
    const { kind, tables = [] } = removalIn(event.query, event.schema, this.#database) ?? {};
    if (kind === "truncate") return tables.map((table) => ({ table, before: null, after: null }));
    for (const table of tables) this.dropped.add(table);
    return null;
  }

  [Symbol.dispose](): void {
    const replica = this.#replica;
    this.#replica = null;
    clearTimeout(this.#retry);
    replica?.stop();
  }
}
