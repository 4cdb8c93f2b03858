/**
 * Collects the database changes of one environment. Reports what each operation wrote, and which writes belong to no
 * operation.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../../core/grouped.ts";
import { LOG_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { isFile, type Span, type TableReading, type Untied, type Write } from "../../../model/run/writes.ts";
import { bytesIn, checkChanges } from "../../../service/stores/changes/change-limits.ts";
import type { ChangeLog, Commit, OwnedChange, RowChange } from "../../../service/stores/changes/change-log.ts";
import type { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { type Lives, livesIn } from "../../../service/stores/changes/row-lives.ts";
import { type AmountColumns, amountColumnsIn } from "./amounts.ts";
import { withCountedFiles } from "./file-writes.ts";
import { kindOfWork, type Lateness, latenessOf } from "./lateness.ts";
import { type StateColumns, stateColumnsIn } from "./row-state.ts";
import { type NotedSample, type SeenSample, samplesOf } from "./samples.ts";
import { strayKindsIn } from "./stray-work.ts";
import { addChangedColumns, type Knowledge, type SummedWrite, summedWrites } from "./summed-writes.ts";
import { timersOf, timerTest } from "./timers.ts";
import { type IdPlace, idPlacesIn, type Success, unstoredIn } from "./unstored-ids.ts";
import { type FinishedSetup, WatchedDatabase } from "./watched-database.ts";

/** The identifiers, changed columns, and responses that all environments of a run collect together. */
export interface SharedNames {
  readonly names: OperationNames;
  readonly changedColumns: Set<string>;
  /** The successful responses by marker and body. */
  readonly successes: Map<string, Map<string, Success>>;
}

/** Facts learned from the sample requests. They are used to interpret the rows of every environment. */
export interface Lessons {
  readonly lateness: Lateness;
  readonly timers: ReadonlySet<string>;
  readonly stateColumns: StateColumns;
  readonly amountColumns: AmountColumns;
  readonly idPlaces: readonly IdPlace[];
}

/** The database changes seen during calibration, which a load test uses as its baseline. */
export interface TableCalibration {
  readonly samples: readonly SeenSample[];
  readonly commits: readonly Commit[];
  /** The changes that belong to no sample request, such as those of setups and jobs. */
  readonly strays: readonly OwnedChange[];
  readonly timers: ReadonlySet<string>;
}

export interface ReadingOptions {
  /** Whether this number is safe to write to the history, because it contains no secret. */
  isPublic(text: string): boolean;
  /** Converts two `Date.now()` times to a time span on the run's clock. */
  spanOf(fromMs: number, untilMs: number): Span;
}

export class TableProbe {
  readonly databases: readonly WatchedDatabase[];
  readonly #shared: SharedNames;
  #samples: NotedSample[] = [];
  readonly #setups: (readonly [fromMs: number, untilMs: number])[] = [];
  /** All that was committed before this time has been collected. */
  #collectedAtMs = 0;
  /** The time of the latest write, keyed by `kindOfWork`. */
  readonly #lastAtMs = new Map<string, number>();
  #changes = 0;
  #bytes = 0;

  constructor(logs: readonly ChangeLog[], shared: SharedNames) {
    this.databases = logs.map((log) => new WatchedDatabase(log));
    this.#shared = shared;
  }

  /** Records that these setups have finished. Their commits so far do not count as effects of their operations. */
  async noteSetups(setups: readonly FinishedSetup[], fromMs: number): Promise<void> {
    for (const { reference, values } of setups) {
      for (const value of Object.values(values)) this.#shared.names.noteSetup(reference, String(value));
    }
    for (const database of this.databases) await database.noteSetups(setups);
    this.disown(fromMs);
  }

  /** Records that writes since `fromMs` that name no operation may belong to no operation at all. */
  disown(fromMs: number): void {
    this.#setups.push([fromMs, Date.now()]);
  }

  /** Call this method before a sample is sent. No other request may be in flight until `noteSample` has resolved. */
  async openWindow(): Promise<void> {
    for (const database of this.databases) await database.openWindow();
  }

  /**
   * Call this method as soon as the sample has its last response. `untilDone` waits for the sample's background job.
   */
  async noteSample(sample: NotedSample, untilDone?: () => Promise<void>): Promise<void> {
    for (const database of this.databases) await database.mark(sample);
    await (untilDone?.() ?? sleep(LOG_WITHIN_MS));
    for (const database of this.databases) await database.mark(sample);
    this.#samples.push(sample);
  }

  forgetSamples(): void {
    this.#samples = [];
  }

  /**
   * Returns the kinds of write that followed the samples' responses. `tied` writes name an operation, and `stray`
   * writes do not.
   */
  lateKinds(): { readonly tied: ReadonlySet<string>; readonly stray: ReadonlySet<string> } {
    const { samples, divisions, lives, timers } = this.#view();
    const isOfSetup = ({ commit: { atMs } }: OwnedChange): boolean =>
      this.#setups.some(([fromMs, untilMs]) => atMs >= fromMs && atMs <= untilMs);
    const untied = divisions
      .flatMap((one) => one.untied)
      .filter((one) => !isOfSetup(one) && !isFile(one.change.table.name));
    return { tied: latenessOf(samples, lives, timers).kinds, stray: strayKindsIn(untied, samples) };
  }

  /** Reads new commits from the change logs. Resolves to the `kindOfWork` keys of their inserts and updates. */
  async collect(): Promise<ReadonlySet<string>> {
    const written = new Set<string>();
    const fromMs = Date.now();
    for (const { log, commits } of this.databases) {
      for await (const batch of log.read()) {
        addChangedColumns(this.#shared.changedColumns, batch);
        for (const commit of batch) {
          commits.push(commit);
          this.#changes += commit.changes.length;
          for (const { before, after } of commit.changes) this.#bytes += bytesIn(after ?? before);
          for (const kind of commit.changes.filter((one) => one.kind !== "delete").map(kindOfWork)) {
            written.add(kind);
            this.#lastAtMs.set(kind, commit.atMs);
          }
        }
        checkChanges(this.#changes, this.#bytes);
      }
    }
    this.#collectedAtMs = fromMs;
    return written;
  }

  /** Whether a late write is still expected, because its cause has occurred since the last write of that kind. */
  awaitsLateWrite({ causes }: Lateness): boolean {
    const lastAt = (kind: string): number => this.#lastAtMs.get(kind) ?? 0;
    return [...causes].some(([kind, cause]) => lastAt(cause) > lastAt(kind));
  }

  /** Does one of these changes belong to an operation that had succeeded before this time? */
  hasSuccessAmong(changes: readonly RowChange[], beforeMs: number): boolean {
    const { names, successes } = this.#shared;
    const wanted = new Set(changes);
    return this.databases
      .flatMap((database) => [...database.divided(names).tied])
      .filter(([reference]) => [...(successes.get(reference)?.values() ?? [])].some(({ atMs }) => atMs < beforeMs))
      .some(([, own]) => own.some(({ change }) => wanted.has(change)));
  }

  /**
   * Lists the tables in which rows written by the sample requests still existed at `beforeMs`. Without samples, rows
   * from any commit count.
   */
  lastingTables(beforeMs: number): readonly string[] {
    const { samples, commits } = this.#view();
    const lives = livesIn(commits.filter(({ atMs }) => atMs < beforeMs));
    const changes =
      samples.length > 0 ? samples.flatMap((one) => one.changes.map(({ change }) => change)) : lives.keys();
    return [...new Set([...changes].flatMap((change) => (lives.get(change)?.last ? change.table.name : [])))];
  }

  lessons(): Lessons {
    const { samples, commits, lives, timers } = this.#view();
    return {
      lateness: latenessOf(samples, lives, timers),
      timers,
      stateColumns: stateColumnsOf(samples, commits, lives),
      amountColumns: amountColumnsIn(samples),
      idPlaces: idPlacesIn(samples),
    };
  }

  reading(
    { stateColumns, amountColumns, idPlaces, timers }: Lessons,
    { isPublic, spanOf }: ReadingOptions,
  ): Required<Pick<TableReading, "written" | "samples" | "untied" | "setups" | "unstored">> {
    const { names, changedColumns, successes } = this.#shared;
    const { divisions, samples, commits, lives } = this.#view();
    const summed = (changes: readonly OwnedChange[]) =>
      publicWrites(
        changes,
        { changedColumns, stateColumns, amountColumns, lives, isByTimer: timerTest(timers) },
        isPublic,
      );
    const writesOf = (changes: readonly OwnedChange[]): Write[] => summed(changes).map(({ write }) => write);
    const references = [...new Set(divisions.flatMap(({ tied }) => [...tied.keys()]))];
    const operations = references.map((reference) => ({
      reference,
      writes: writesOf(divisions.flatMap(({ tied }) => tied.get(reference) ?? [])),
    }));
    const transactions = divisions
      .flatMap(({ untied }) => [...grouped(untied, ({ commit }) => commit)])
      .map(([commit, changes]) => ({ commit, writes: writesOf(changes) }));
    const owners = divisions
      .flatMap(({ tied }) => [...tied])
      .flatMap(([reference, own]) => own.map(({ change }) => [change, reference] as const));
    const given = references.flatMap((reference) => [...(successes.get(reference)?.values() ?? [])]);
    return {
      written: writtenBy(operations),
      untied: byWrites(transactions).map(
        (same): Untied => ({
          writes: same[0].writes,
          spans: same.map(({ commit }) => spanOf(commit.fromMs, commit.atMs)),
          ...(same[0].commit.isMerged && { isMerged: true }),
        }),
      ),
      setups: this.#setups.map((setup) => spanOf(...setup)),
      unstored: unstoredIn(given, idPlaces, commits, new Map(owners)),
      samples: samplesOf(samples, summed, names),
    };
  }

  /** Returns everything that the probe has seen, as plain data for another thread. */
  calibration(): TableCalibration {
    const { samples, commits, divisions, timers } = this.#view();
    const own = new Set(samples.flatMap(({ changes }) => changes.map(({ change }) => change)));
    const ofSetups = divisions.flatMap(({ ofSetups: some }) => some);
    const strays = [...ofSetups, ...divisions.flatMap(({ untied }) => untied)].filter(({ change }) => !own.has(change));
    return { samples, commits, strays, timers };
  }

  #view() {
    const divided = this.databases.map((database) => ({ database, ...database.divided(this.#shared.names) }));
    const lives = new Map(this.databases.flatMap(({ commits }) => [...livesIn(commits)]));
    const samples = this.#samples
      .map((sample) => ({ ...sample, changes: divided.flatMap((one) => one.database.changesOf(sample, one)) }))
      .map((sample) => withCountedFiles(sample, lives));
    return {
      divisions: divided,
      samples,
      commits: this.databases.flatMap(({ commits }) => commits),
      lives,
      timers: timersOf(samples, lives, this.#collectedAtMs),
    };
  }
}

export function stateColumnsOf(samples: readonly SeenSample[], commits: readonly Commit[], lives: Lives): StateColumns {
  const single = samples.filter(({ kind }) => kind === "once" || kind === "varied");
  const operations = [...grouped(single, ({ attempt }) => attempt.endpoint).values()];
  const changes = operations.map((own) => own.map((sample) => sample.changes));
  return stateColumnsIn(changes, commits, lives);
}

export function publicWrites(
  changes: readonly OwnedChange[],
  known: Knowledge,
  isPublic: ReadingOptions["isPublic"],
): readonly SummedWrite[] {
  return summedWrites(changes, known).flatMap((one) => {
    const { amount, ...write } = one.write;
    if (write.kind === "sum") return isPublic(String(Math.abs(write.net))) ? one : [];
    return amount === undefined || isPublic(String(amount)) ? one : { ...one, write };
  });
}

export function writtenBy(
  operations: readonly { readonly reference: string; readonly writes: readonly Write[] }[],
): NonNullable<TableReading["written"]> {
  return byWrites(operations).map((same) => ({
    writes: same[0].writes,
    references: same.map(({ reference }) => reference),
  }));
}

function byWrites<One extends { readonly writes: readonly Write[] }>(all: readonly One[]) {
  const written = all.filter(({ writes }) => writes.length > 0);
  return [...grouped(written, ({ writes }) => JSON.stringify(writes)).values()];
}
