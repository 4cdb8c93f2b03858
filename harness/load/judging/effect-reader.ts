/**
 * Reads the ground truth of a few windows. The query of the target file returns the effects of the whole load, which can
 * be millions. So the database selects the rows by the start of their marker, where the query allows that.
 */
import { accountAt } from "../../environment/dependencies/running-processor.ts";
import type { Effect, GroundTruthReading } from "../../model/run/event.ts";
import { GroundTruthProbe } from "../../probes/ground-truth.ts";
import { sqlAt } from "../../stores/list.ts";
import { runPrefix, windowOf, windowPrefix } from "../traffic/markers.ts";
import { narrowed, type Queries, startsWithAny } from "./narrowed-query.ts";

/** Only plain data: it goes to another thread. */
export interface EffectSources {
  readonly runId: string;
  readonly file: Queries;
  readonly urls: readonly string[];
  readonly directory: string;
  readonly databases: Readonly<Record<string, string>>;
  readonly names: Readonly<Record<string, string>>;
  /** Null: the operation does not call the processor. */
  readonly processorUrl: string | null;
  readonly secrets: readonly string[];
}

/** So many windows are read at once, if the database selects them. */
const WINDOWS_AT_ONCE = 4;

export class EffectReader {
  readonly #sources: EffectSources;
  #canSelect = false;

  constructor(sources: EffectSources) {
    this.#sources = sources;
  }

  get windowsAtOnce(): number {
    const { file, processorUrl } = this.#sources;
    const hasQuery = (file.effects ?? file.totals) !== undefined;
    return processorUrl === null && (this.#canSelect || !hasQuery) ? WINDOWS_AT_ONCE : Infinity;
  }

  /** Tries whether the queries work inside another one. `marker`: of an operation that the service has acknowledged. */
  async learn(marker: string): Promise<void> {
    const { effects, totals } = this.#sources.file;
    if (![effects, totals].every((source) => source === undefined || "sql" in source)) return;
    this.#canSelect = true;
    this.#canSelect = (await this.shows(marker)) !== null;
  }

  /** Null: the ground truth cannot be read, or the target file names no query for it. */
  async shows(marker: string): Promise<boolean | null> {
    const condition = startsWithAny([marker]);
    const { effects, totals } = await this.#read(condition, (one) => one === marker, false);
    const rows = effects ?? totals;
    return rows === undefined ? null : rows.length > 0;
  }

  /** One reading for each window. */
  async readWindows(windows: readonly number[]): Promise<ReadonlyMap<number, GroundTruthReading>> {
    const { runId } = this.#sources;
    const prefixes = windows.map((window) => windowPrefix(runId, window));
    const wanted = new Set(windows);
    const whole = await this.#read(startsWithAny(prefixes), (marker) => wanted.has(windowOf(runId, marker)));
    const split = <Row>(rows: readonly Row[], markerOf: (row: Row) => string | null) => {
      const parts = new Map(windows.map((window): [number, Row[]] => [window, []]));
      for (const row of rows) parts.get(windowOf(runId, markerOf(row) ?? ""))?.push(row);
      return (window: number): readonly Row[] => parts.get(window) ?? [];
    };
    const byOperation = (rows: readonly Effect[] | null | undefined) => rows && split(rows, (row) => row.operation);
    const [effects, totals] = [byOperation(whole.effects), byOperation(whole.totals)];
    const calls = whole.account && split(whole.account.calls, (call) => call.reference);
    const charges = whole.account && split(whole.account.charges, (charge) => charge.reference);
    const partOf = (window: number): GroundTruthReading => ({
      effects: effects?.(window) ?? null,
      records: null,
      ...(totals && { totals: totals(window) }),
      ...(calls && charges && { account: { calls: calls(window), charges: charges(window) } }),
      quiet: true,
      failure: whole.failure,
    });
    return new Map(windows.map((window) => [window, partOf(window)]));
  }

  /** The markers of these windows that have several effects. A text says why they cannot be read. */
  async duplicatesIn(isWanted: (window: number) => boolean): Promise<readonly string[] | string> {
    const { runId, file } = this.#sources;
    if (file.effects === undefined) return [];
    const prefix = runPrefix(runId);
    const { effects, failure } = await this.#read(
      `${startsWithAny([prefix])} group by operation having count(*) > 1`,
      (marker) => isWanted(windowOf(runId, marker)),
      false,
      "operation",
    );
    const markers = effects?.map(({ operation }) => operation).sort() ?? [];
    return failure ?? [...new Set(this.#canSelect ? markers : markers.filter((one, at) => one === markers[at + 1]))];
  }

  #read(
    condition: string,
    isWanted: (marker: string) => boolean,
    hasAccount = true,
    columns = "*",
  ): Promise<GroundTruthReading> {
    const { file, runId, urls, directory, names, processorUrl } = this.#sources;
    const prefix = runPrefix(runId);
    return new GroundTruthProbe({
      ...this.#sources,
      file: this.#canSelect ? narrowed(file, condition, columns) : file,
      urls: urls.map((url) => new URL(url)),
      sqlAt: (url) => sqlAt(url, { directory, names }),
      processor: hasAccount && processorUrl !== null ? { account: () => accountAt(processorUrl) } : null,
      signal: new AbortController().signal,
      isOurs: (marker) => marker.startsWith(prefix) && isWanted(marker),
      isOurKey: () => false,
    }).read();
  }
}
