/**
 * Reads the changes of a MySQL or MariaDB database from its row-based binary log. Commit times are estimated, because
 * the log has only whole seconds.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type ChangeLog, type Commit, type RowChange, truncationOf } from "../changes/change-log.ts";
import { LogMarks } from "../log-marks.ts";
import { BinlogStream, type LoggedCommit, type LogPlace, positionOf } from "./binlog-stream.ts";
import type { LastingSession } from "./lasting-session.ts";
import { type StoredTable, storedTables, valuesOf } from "./table-shapes.ts";

const ARRIVAL_MS = 30_000;
const ARRIVAL_PAUSE_MS = 5;

export class BinaryLog implements ChangeLog {
  readonly #session: LastingSession;
  readonly #endQuery: string;
  readonly #signal: AbortSignal;
  #stream: BinlogStream | undefined;
  #tables: ReadonlyMap<string, StoredTable> = new Map();
  /** Tables that appear in the binary log but no longer exist in the schema. */
  readonly #gone = new Set<string>();
  readonly #marks = new LogMarks();

  /** `endQuery` is the SQL that returns the binary log's current end position. */
  constructor(session: LastingSession, endQuery: string, signal: AbortSignal) {
    this.#session = session;
    this.#endQuery = endQuery;
    this.#signal = signal;
  }

  /** Starts streaming the binary log. Throws if the database user may not read it. */
  async start(url: string, database: string): Promise<void> {
    this.#tables = await this.#session.use(storedTables);
    const from = await this.#end();
    this.#stream = new BinlogStream(url, database, from);
    await this.#untilArrived(positionOf(from), 0);
    this.#marks.start(() => this.#end());
  }

  get omitted(): readonly string[] {
    return this.#stream?.hasStatements ? ["writes of MySQL sessions without binlog_format = ROW were not seen"] : [];
  }

  tables() {
    return [...this.#tables.values()].map(({ shape }) => shape);
  }

  async position(): Promise<bigint> {
    return positionOf(await this.#end());
  }

  mark(): void {
    this.#marks.mark();
  }

  async *read(): AsyncIterable<readonly Commit[]> {
    await this.#untilArrived(await this.position(), ARRIVAL_MS);
    if (this.#stream?.failure) throw this.#stream.failure;
    const logged = this.#stream?.takeCommits() ?? [];
    await this.#learnTables(logged);
    const commits = logged.map(({ position, arrivedMs, rows }): Commit => {
      const changes = rows.flatMap(({ table: name, before, after }): RowChange[] => {
        const table = this.#tableOf(name);
        if (table === undefined) return [];
        if (before === null && after === null) return [truncationOf(table.shape)];
        const kind = before === null ? "insert" : after === null ? "delete" : "update";
        const values = { before: before && valuesOf(before, table), after: after && valuesOf(after, table) };
        return [{ table: table.shape, kind, ...values }];
      });
      return { position, fromMs: this.#marks.fromMsOf(position), atMs: arrivedMs, changes };
    });
    yield commits.filter(({ changes }) => changes.length > 0);
  }

  async dropped(): Promise<readonly string[]> {
    return [...(this.#stream?.dropped ?? [])].flatMap((name) => this.#tableOf(name)?.shape.name ?? []);
  }

  /**
   * Finds a table, ignoring case if needed. With `lower_case_table_names = 2`, as on macOS, the schema keeps a name's
   * case but the log does not.
   */
  #tableOf(logged: string): StoredTable | undefined {
    const isSame = ({ shape }: StoredTable): boolean => shape.name.toLowerCase() === logged.toLowerCase();
    return this.#tables.get(logged) ?? [...this.#tables.values()].find(isSame);
  }

  #end(): Promise<LogPlace> {
    return this.#session.use(async (session) => {
      const askedMs = Date.now();
      const [row] = (await session.query(this.#endQuery)).rows;
      if (row === undefined) throw new Error("the binary log is switched off");
      const place = { filename: String(row["File"]), position: Number(row["Position"]) };
      if (positionOf(place) < this.#marks.last) throw new Error("the binary log was reset");
      this.#marks.note(positionOf(place), askedMs);
      return place;
    });
  }

  /**
   * Waits until the stream has reached `position`. `patienceMs` is how long a disconnected stream may try to reconnect.
   */
  async #untilArrived(position: bigint, patienceMs: number): Promise<void> {
    const from = performance.now();
    while (this.#stream !== undefined && this.#stream.reached < position) {
      const { error, failure } = this.#stream;
      if (failure !== null) throw failure;
      if (performance.now() - from > (error === null ? ARRIVAL_MS : patienceMs)) {
        throw error ?? new Error(`the binary log did not arrive within ${ARRIVAL_MS} ms`);
      }
      await sleep(ARRIVAL_PAUSE_MS, undefined, { signal: this.#signal });
    }
  }

  async #learnTables(logged: readonly LoggedCommit[]): Promise<void> {
    const names = new Set(logged.flatMap(({ rows }) => rows.map(({ table }) => table)));
    const unknown = [...names].filter((name) => !this.#tables.has(name) && !this.#gone.has(name));
    if (unknown.length === 0) return;
    this.#tables = new Map([...(await this.#session.use(storedTables)), ...this.#tables]);
    for (const name of unknown) if (!this.#tables.has(name)) this.#gone.add(name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#marks[Symbol.dispose]();
    this.#stream?.[Symbol.dispose]();
    await this.#session[Symbol.asyncDispose]();
  }
}
