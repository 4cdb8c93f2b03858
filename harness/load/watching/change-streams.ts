/**
 * Reads the change logs of all databases as one stream. If a log fails, the load continues, and `failure` holds the
 * error.
 */
import { messageOf } from "../../core/fail.ts";
import { isListed, isPattern } from "../../model/run/writes.ts";
import { type Logs, openLogs } from "../../operations/run/tables/open-logs.ts";
import type { ChangeLog, Commit } from "../../service/stores/changes/change-log.ts";
import { EmptiedAtStart, truncatedIn } from "../../service/stores/changes/emptied-tables.ts";
import type { TableSettings } from "./watch-settings.ts";

/** How often to check for dropped tables. Each check costs a query. */
const DROPS_EVERY_MS = 1_000;

interface Stream {
  readonly log: ChangeLog;
  /** The commits that were read, but not yet returned by `take`. */
  readonly waiting: Commit[];
  batches: AsyncIterator<readonly Commit[]> | null;
  /** When the reading of `batches` began. */
  askedMs: number;
  /** Every commit before this time has been read, by `Date.now()`. */
  readUntilMs: number;
}

export class ChangeStreams implements AsyncDisposable {
  failure: string | null = null;
  /** How many changed rows were read, and how long that took. */
  readonly cost = { changes: 0, readMs: 0 };
  readonly found: Logs;
  readonly #opened: readonly ChangeLog[];
  readonly #streams: readonly Stream[];
  /** `#written` has the tables that the operations write. `#wiped` has the tables that were dropped or truncated. */
  readonly #written: readonly string[];
  readonly #wiped = new Set<string>();
  #dropsAskedMs = 0;

  private constructor(found: Logs, opened: readonly ChangeLog[], { calibration, rules }: TableSettings) {
    const samples = typeof calibration === "object" ? (calibration?.samples ?? []) : [];
    const names = new Set(samples.flatMap(({ changes }) => changes.map(({ change }) => change.table.name)));
    // Excludes the tables that an operation itself truncates.
    const own = samples.flatMap(({ changes }) => truncatedIn(changes.map(({ commit }) => commit)));
    this.#written = [...names].filter(
      (table) => !isPattern(table) && !isListed(rules.ignore, { table }) && !own.includes(table),
    );
    this.found = found;
    this.#opened = opened;
    this.#streams = found.logs.map((log) => ({ log, waiting: [], batches: null, askedMs: 0, readUntilMs: 0 }));
  }

  static async open(settings: TableSettings): Promise<ChangeStreams> {
    const opened: ChangeLog[] = [];
    const signal = new AbortController().signal;
    const { isOwnServer, calibration } = settings;
    const found = await openLogs({ ...settings, signal }, isOwnServer, opened, true, calibration !== null);
    return new ChangeStreams(found, opened, settings);
  }

  /** Every commit before this time has been read, by `Date.now()`. */
  get readUntilMs(): number {
    return this.failure === null ? Math.min(...this.#streams.map((one) => one.readUntilMs)) : Infinity;
  }

  /** `ChangeLog.lost` of all logs. */
  get lost(): readonly string[] {
    return this.found.logs.flatMap((log) => log.lost ?? []);
  }

  /** Reads one batch of the log that is furthest behind. Throws if the service has emptied all its tables. */
  async readMore(): Promise<void> {
    const stream = this.#streams.find((one) => one.readUntilMs === this.readUntilMs);
    if (stream === undefined) return;
    const from = performance.now();
    try {
      if (stream.batches === null)
        [stream.askedMs, stream.batches] = [Date.now(), stream.log.read()[Symbol.asyncIterator]()];
      const { done, value } = await stream.batches.next();
      if (done) [stream.readUntilMs, stream.batches] = [Math.max(stream.readUntilMs, stream.askedMs), null];
      for (const table of truncatedIn(done ? [] : value)) this.#wiped.add(table);
      for (const commit of done ? [] : value) {
        stream.waiting.push(commit);
        stream.readUntilMs = Math.max(stream.readUntilMs, commit.fromMs);
        this.cost.changes += commit.changes.length;
      }
    } catch (error) {
      this.failure = messageOf(error);
    }
    await this.#checkWiped();
    this.cost.readMs += performance.now() - from;
  }

  async #checkWiped(): Promise<void> {
    if (this.failure !== null || Date.now() - this.#dropsAskedMs >= DROPS_EVERY_MS) {
      this.#dropsAskedMs = Date.now();
      // Ignores errors, because a fault may have stopped the database. The next check also returns these tables.
      const dropped = await Promise.all(this.found.logs.map((log) => log.dropped?.().catch(() => []) ?? []));
      for (const table of dropped.flat()) this.#wiped.add(table);
    }
    if (this.#written.length > 0 && this.#written.every((table) => this.#wiped.has(table)))
      throw new EmptiedAtStart(this.#written);
  }

  /**
   * For each log, removes and returns the commits up to `untilMs`. Also returns the later commits, which stay queued.
   */
  take(untilMs: number): readonly (readonly [due: readonly Commit[], later: readonly Commit[]])[] {
    return this.#streams.map(({ waiting }) => {
      const end = waiting.findIndex(({ fromMs }) => fromMs > untilMs);
      return [waiting.splice(0, end < 0 ? waiting.length : end), waiting];
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#opened.map((log) => log[Symbol.asyncDispose]()));
  }
}
