/**
 * Assigns each row change of a load to the window of its operation. Unmatched changes are counted in `Conservation`.
 */
import { grouped } from "../../core/grouped.ts";
import { isFile, type Span, type TableReading, type TableRules, type Write } from "../../model/run/writes.ts";
import type { Attempt, Outcome } from "../../model/target/operation.ts";
import { idOf, type Measure } from "../../operations/judge/footprints/measures.ts";
import { stepCountOf } from "../../operations/judge/footprints/untied-steps.ts";
import { kindOfWork } from "../../operations/probes/tables/lateness.ts";
import { RowOwners } from "../../operations/probes/tables/row-owners.ts";
import { type TableCalibration, writtenBy } from "../../operations/probes/tables/table-probe.ts";
import { noteSetupRows } from "../../operations/probes/tables/watched-database.ts";
import type { Commit, OwnedChange, RowChange, TableShape } from "../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../service/stores/changes/operation-names.ts";
import type { StepKind } from "./conservation.ts";
import { measuresByPlace, SampledTables, withoutOtherShards } from "./sampled-tables.ts";
import type { AttemptListener } from "./sent-operations.ts";
import type { WatchParts } from "./watch-parts.ts";

export class StreamedTables implements AttemptListener {
  readonly sampled: SampledTables;
  /** Tables that no sample request wrote, and whose changes cannot be matched to an operation. */
  readonly unexplained = new Set<string>();
  readonly #parts: WatchParts;
  readonly #names: OperationNames;
  readonly #owners: RowOwners;
  readonly #shapes: readonly TableShape[];
  /** The owner of each row whose short id a setup returned. Null if several setups returned that id. */
  readonly #setupRows = new Map<string, string | null>();
  readonly #places: ReadonlyMap<string, readonly Measure[]>;
  /** The changes that were matched to an operation, keyed by window and then by marker, in log order. */
  readonly #tied = new Map<number, Map<string, OwnedChange[]>>();

  constructor(calibration: TableCalibration, shapes: readonly TableShape[], parts: WatchParts) {
    this.#shapes = shapes;
    this.#parts = parts;
    this.#names = new OperationNames(parts.shard.count > 1 ? null : parts.runId);
    for (const { attempt, response, ids = "" } of calibration.samples) {
      this.noteIds(attempt.reference, ids);
      this.note(attempt, null);
      this.note(attempt, response);
      if (parts.withSetup.includes(attempt.endpoint))
        this.#names.noteSetup(attempt.reference, `${attempt.request.path} ${attempt.request.body}`);
    }
    const own = parts.shard.count > 1 ? withoutOtherShards(calibration) : calibration;
    this.sampled = new SampledTables(own, this.#names, (text) => parts.clean(text) === text);
    this.#places = measuresByPlace(this.sampled.comparisonFor([]).samples);
    // Only rows in `ownRows` get an owner. A load has no second pass to detect a shared row, which one operation
    // inserts and all later ones update.
    this.#owners = new RowOwners(this.#names, this.#setupRows, new Set(), (table) => this.sampled.ownRows.has(table));
  }

  note(attempt: Attempt, outcome: Outcome | null): void {
    this.#names.note(attempt, outcome);
  }

  noteSetup(reference: string, values: Readonly<Record<string, string>>): void {
    for (const value of Object.values(values)) this.#names.noteSetup(reference, value);
    noteSetupRows(this.#setupRows, this.#shapes, { reference, values });
  }

  noteIds(reference: string, ids: string): void {
    this.#names.noteSetup(reference, ids);
  }

  /** `later` holds the commits after `commits`. They show what happened to a row afterwards. */
  book(commits: readonly Commit[], later: readonly Commit[]): void {
    const { sent, changed } = this.#parts;
    this.sampled.learn(commits);
    this.#countUnknown(commits);
    const [owned, late] = [new Set<RowChange>(), new Set<RowChange>()];
    for (const [marker, changes] of this.#owners.over(commits)) {
      const window = sent.windowOf(marker);
      const isLate = window !== null && sent.isForgotten(window);
      for (const { change } of changes) (isLate ? late : owned).add(change);
      if (window === null || isLate) continue;
      const tied = this.#tied.get(window) ?? new Map<string, OwnedChange[]>();
      this.#tied.set(window, tied.set(marker, [...(tied.get(marker) ?? []), ...changes]));
      changed.add(window);
      const last = changes.findLast(
        ({ change }) => change.kind !== "delete" && this.sampled.kinds.has(kindOfWork(change)),
      );
      if (last !== undefined) this.#parts.noteWork("tied", this.#spanOf(last.commit).until);
    }
    const untied = commits.flatMap((commit) =>
      commit.changes.flatMap((change) => (owned.has(change) ? [] : { change, commit, isLinked: false })),
    );
    const counted = untied.filter(({ change }) => this.sampled.written.has(change.table.name));
    for (const { change } of untied)
      if (change.kind !== "delete" && !this.sampled.written.has(change.table.name) && !isFile(change.table.name))
        this.unexplained.add(change.table.name);
    if (counted.length > 0) this.#count(counted, late, [...commits, ...later]);
  }

  readingOf(window: number, rules: TableRules): TableReading {
    const { sent } = this.#parts;
    const tied = [...(this.#tied.get(window) ?? [])];
    const { samples, writesOf } = this.sampled.comparisonFor(
      tied.flatMap(([, changes]) => changes.map(({ change, commit }) => ({ ...commit, changes: [change] }))),
    );
    const operations = tied.map(([reference, changes]) => ({
      reference,
      writes: writesOf(this.#withoutSetup(reference, changes)),
    }));
    const ofLoad = { varied: [...sent.varied], traced: this.sampled.traced };
    return { written: writtenBy(operations), untied: [], ofLoad, quiet: true, omitted: [], samples, rules };
  }

  /** Frees the changes and ids of the windows that `SentOperations` has already dropped. */
  forget(): void {
    const { sent } = this.#parts;
    const isOld = (marker: string): boolean => sent.isForgotten(sent.windowOf(marker) ?? Infinity);
    for (const window of this.#tied.keys()) if (sent.isForgotten(window)) this.#tied.delete(window);
    this.#names.forget(isOld);
    for (const [row, owner] of this.#setupRows) if (owner !== null && isOld(owner)) this.#setupRows.delete(row);
    this.#owners.forget((marker) => sent.windowOf(marker) === null || isOld(marker));
  }

  /** Removes the setup's changes by commit time. If the time is ambiguous, the kind of changes decides. */
  #withoutSetup(marker: string, changes: readonly OwnedChange[]): readonly OwnedChange[] {
    const operation = this.#parts.sent.operationOf(marker);
    if (operation === undefined) return [];
    if (!this.#parts.withSetup.includes(operation.endpoint)) return changes;
    return [...grouped(changes, ({ commit }) => commit)].flatMap(([commit, own]) => {
      const { from, until } = this.#spanOf(commit);
      const isLike = (): boolean =>
        this.sampled.isLike(
          operation.endpoint,
          own.map(({ change }) => change),
        );
      return from > operation.from || (until >= operation.from && isLike()) ? own : [];
    });
  }

  #count(changes: readonly OwnedChange[], late: ReadonlySet<RowChange>, commits: readonly Commit[]): void {
    const { conservation } = this.#parts;
    const { samples, writesOf } = this.sampled.comparisonFor(commits);
    const places = measuresByPlace(samples);
    for (const [commit, own] of grouped(changes, (one) => one.commit)) {
      const span = this.#spanOf(commit);
      const isLate = own.some(({ change }) => late.has(change));
      for (const write of writesOf(own)) {
        // Counts an unexpected delete as undoing an insert, because a compensating transaction may remove an earlier
        // row.
        const isRemoval = write.kind === "deleted" && !places.has(idOf(write));
        const place = idOf(isRemoval ? { table: write.table, kind: "rows" } : write);
        const measures = places.get(place);
        if (measures === undefined || (isRemoval && measures.some(({ isTransient }) => isTransient))) continue;
        const [found, steps] = isRemoval ? (["undone", 1] as const) : stepsOf(write, measures, commit);
        const kind = found === "undone" && write.kind === "sum" && this.#parts.sent.hasBothSigns ? "odd" : found;
        // Counts an unusual amount as several changes if it fits, because one update may apply several identical
        // requests.
        const merged = kind === "odd" && this.#parts.sent.varied.size === 0 ? stepCountOf(write, measures, true) : null;
        conservation.count(place, kind === "usual" && isLate ? "late" : kind, span, Math.max(steps, merged ?? 0));
        if (kind === "usual" && steps > 0) this.#parts.noteWork(place, span.until);
      }
    }
  }

  /** Counts updates without old values as unknown, because any operation may have made them. */
  #countUnknown(commits: readonly Commit[]): void {
    for (const commit of commits) {
      for (const { kind, before, table } of commit.changes) {
        if (kind !== "update" || before !== null) continue;
        for (const [place, [measure]] of this.#places)
          if (measure?.table === table.name && measure.kind !== "rows")
            this.#parts.conservation.count(place, "unknown", this.#spanOf(commit));
      }
    }
  }

  #spanOf({ fromMs, atMs }: Commit): Span {
    return this.#parts.spanOf(fromMs, atMs);
  }
}

function stepsOf(write: Write, measures: readonly Measure[], { isMerged }: Commit): readonly [StepKind, number] {
  const count = stepCountOf(write, measures, isMerged ?? false);
  if (count !== null) return [count < 0 ? "undone" : "usual", Math.abs(count)];
  if (write.kind === "sum" && measures.every(({ unit }) => unit !== null && unit * write.net < 0)) return ["undone", 1];
  // A merged commit is the difference between two snapshots, so it can contain any number of transactions.
  return isMerged ? ["unknown", Infinity] : ["odd", 1];
}
