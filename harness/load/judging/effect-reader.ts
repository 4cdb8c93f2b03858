/**
 * Reads the effects for a few windows (parts of a load's history) at a time. The target file's query may return
 * millions of rows, so the database filters them by marker prefix where possible.
 */

import type { Effect, GroundTruthReading } from "../../model/run/event.ts";
import { GroundTruthProbe } from "../../operations/probes/ground-truth.ts";
import type { FinishedSetup } from "../../operations/run/sending/operation-setups.ts";
import { type RowRules, SetupRows } from "../../operations/run/sending/setup-rows.ts";
import { sqlAt } from "../../service/stores/list.ts";
import { runPrefix, windowOf, windowPrefix } from "../traffic/markers.ts";
import { narrowed, orNamedBy, type Queries, startsWithAny } from "./narrowed-query.ts";
import { namingValues, setupsOfWindow } from "./window-setups.ts";

/** Holds only plain data, because it is sent to another thread. */
export interface EffectSources {
  readonly runId: string;
  readonly file: Queries;
  readonly urls: readonly string[];
  readonly directory: string;
  readonly databases: Readonly<Record<string, string>>;
  readonly names: Readonly<Record<string, string>>;
  /** Null if the operation does not call the processor. */
  readonly processorUrl: string | null;
  readonly secrets: readonly string[];
  /** The effects come from an HTTP list, which the generator reads after the traffic. */
  readonly isListed?: boolean;
  /**
   * For operations with a `setup`: `rules` says how query rows identify them, and `directory` is the report folder with
   * their recorded setups.
   */
  readonly setups: { readonly rules: RowRules; readonly directory: string };
}

/** How many windows are read at once if the database can filter by window. More windows take more memory. */
const WINDOWS_AT_ONCE = { least: 4, most: 32 };
/**
 * After a slower query, more windows are read at once. It probably scans the whole table, so more windows cost no extra
 * time.
 */
const SLOW_READING_MS = 500;

export class EffectReader {
  /** The single reading of the HTTP list, if the effects come from one. */
  listed: GroundTruthReading | undefined;
  readonly #sources: EffectSources;
  readonly #signal: AbortSignal;
  #canSelect = false;
  #windowsAtOnce = WINDOWS_AT_ONCE.least;
  /** The setups of the first window, which has the first plain operation. They are kept after its file is deleted. */
  #firstSetups: readonly FinishedSetup[] = [];

  constructor(sources: EffectSources, signal: AbortSignal) {
    this.#sources = sources;
    this.#signal = signal;
  }

  get windowsAtOnce(): number {
    const { file, processorUrl } = this.#sources;
    const hasQuery = (file.effects ?? file.totals) !== undefined;
    return processorUrl === null && (this.#canSelect || !hasQuery) ? this.#windowsAtOnce : Infinity;
  }

  /**
   * Tests whether the queries work as subqueries. `marker` belongs to an operation that the service has acknowledged.
   */
  async learn(marker: string): Promise<void> {
    const { effects, totals } = this.#sources.file;
    if (![effects, totals].every((source) => source === undefined || "sql" in source)) return;
    this.#canSelect = true;
    this.#canSelect = (await this.shows(marker)) !== null;
  }

  /** Whether the effects include this marker. Null if they cannot be read, or the target file has no query for them. */
  async shows(marker: string): Promise<boolean | null> {
    const all = [...this.#firstSetups, ...(await this.#setupsOf([windowOf(this.#sources.runId, marker)]))];
    const setups = all.filter(({ reference }) => reference === marker).slice(0, 1);
    const { effects, totals } = await this.#read(startsWithAny([marker]), setups, (one) => one === marker, false);
    const rows = effects ?? totals;
    return rows === undefined ? null : rows.length > 0;
  }

  /** Reads the effects of these windows together, and returns them by window number. */
  async readWindows(windows: readonly number[]): Promise<ReadonlyMap<number, GroundTruthReading>> {
    const { runId } = this.#sources;
    const prefixes = windows.map((window) => windowPrefix(runId, window));
    const wanted = new Set(windows);
    const setups = await this.#setupsOf(windows);
    if (wanted.has(1)) this.#firstSetups = setups.filter(({ reference }) => windowOf(runId, reference) === 1);
    const from = performance.now();
    const whole = await this.#read(startsWithAny(prefixes), setups, (marker) => wanted.has(windowOf(runId, marker)));
    // Reads few windows at once if there are setups, because their values make the query longer with each window.
    if (whole.failure !== null || setups.length > 0) this.#windowsAtOnce = WINDOWS_AT_ONCE.least;
    else if (performance.now() - from > SLOW_READING_MS)
      this.#windowsAtOnce = Math.min(WINDOWS_AT_ONCE.most, 2 * this.#windowsAtOnce);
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
      ...(whole.partial && { partial: whole.partial }),
      quiet: true,
      failure: whole.failure,
    });
    return new Map(windows.map((window) => [window, partOf(window)]));
  }

  /**
   * The markers in these windows that have several effects. Returns a string with the reason if they cannot be read.
   */
  async duplicatesIn(isWanted: (window: number) => boolean): Promise<readonly string[] | string> {
    const { runId, file, setups } = this.#sources;
    if (file.effects === undefined) return [];
    const prefix = runPrefix(runId);
    // The setups of these windows are no longer known, so every marker is allowed the rows of one setup.
    const most =
      1 +
      Math.max(
        0,
        ...[...setups.rules.values()].map(({ effects }) => (effects.step === null ? effects.before.length : 0)),
      );
    const { effects, failure } = await this.#read(
      `${startsWithAny([prefix])} group by operation having count(*) > ${most}`,
      [],
      (marker) => isWanted(windowOf(runId, marker)),
      false,
      "operation",
    );
    const markers = effects?.map(({ operation }) => operation).sort() ?? [];
    return failure ?? [...new Set(this.#canSelect ? markers : markers.filter((one, at) => one === markers[at + most]))];
  }

  async #setupsOf(windows: readonly number[]): Promise<readonly FinishedSetup[]> {
    const { rules, directory } = this.#sources.setups;
    const found: (readonly FinishedSetup[])[] = [];
    if (rules.size > 0) for (const window of windows) found.push(await setupsOfWindow(directory, window));
    return found.flat();
  }

  #read(
    condition: string,
    finished: readonly FinishedSetup[],
    isWanted: (marker: string) => boolean,
    hasAccount = true,
    columns = "*",
  ): Promise<GroundTruthReading> {
    const { file, runId, urls, directory, names, processorUrl } = this.#sources;
    const prefix = runPrefix(runId);
    const isOurs = (marker: string): boolean => marker.startsWith(prefix) && isWanted(marker);
    if (this.listed) {
      const effects = this.listed.effects?.filter(({ operation }) => isOurs(operation)) ?? null;
      return Promise.resolve({ ...this.listed, effects });
    }
    const setupRows = new SetupRows({ finished });
    setupRows.rules = this.#sources.setups.rules;
    const selected = orNamedBy(condition, namingValues(finished, setupRows.rules));
    return new GroundTruthProbe({
      ...this.#sources,
      file: this.#canSelect ? narrowed(file, selected, columns) : file,
      ofOperations: (source, rows) => setupRows.ofOperations(source, rows),
      urls: urls.map((url) => new URL(url)),
      sqlAt: (url) => sqlAt(url, { directory, names }),
      processor: hasAccount && processorUrl !== null ? { account: () => accountAt(processorUrl) } : null,
      signal: this.#signal,
      isOurs,
      isOurKey: () => false,
    }).read();
  }
}

/** Imports the mocks only for a load that reads the processor's account. */
async function accountAt(url: string) {
  return (await import("../../service/mocks/running-processor.ts")).accountAt(url);
}
