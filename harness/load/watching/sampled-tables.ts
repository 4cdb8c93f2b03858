/** Learns which table changes to expect during a load, from the sample requests that were sent before it. */
import { grouped } from "../../core/grouped.ts";
import type { Sample, Write } from "../../model/run/writes.ts";
import { formsOfKey } from "../../model/target/key-forms.ts";
import { hasEnoughSamples, idOf, type Measure, measuresOf } from "../../operations/judge/footprints/measures.ts";
import { kindOfWork, latenessOf } from "../../operations/probes/tables/lateness.ts";
import { type SeenSample, samplesOf } from "../../operations/probes/tables/samples.ts";
import { addChangedColumns } from "../../operations/probes/tables/summed-writes.ts";
import { publicWrites, stateColumnsOf, type TableCalibration } from "../../operations/probes/tables/table-probe.ts";
import type { Commit, OwnedChange, RowChange } from "../../service/stores/changes/change-log.ts";
import { idsIn, type OperationNames } from "../../service/stores/changes/operation-names.ts";
import { livesIn } from "../../service/stores/changes/row-lives.ts";

/**
 * Compares one set of the load's commits with the samples. Its states and sums are comparable only with its own
 * `samples`.
 */
export interface Comparison {
  readonly samples: readonly Sample[];
  writesOf(changes: readonly OwnedChange[]): readonly Write[];
}

import { timerTest } from "../../operations/probes/tables/timers.ts";

export class SampledTables {
  /** The tables that the sample requests changed. */
  readonly written: ReadonlySet<string>;
  /** The tables into which every sample of some operation inserted a row. */
  readonly ownRows: ReadonlySet<string>;
  /**
   * `marked`: the tables whose changes have the marker in their transaction. `traced`: those with the marker or the
   * key.
   */
  readonly marked: readonly string[];
  readonly traced: readonly string[];
  /** The tables that setups or jobs also write. */
  readonly crowded: ReadonlySet<string>;
  /** The `kindOfWork` of each change in the samples, except deletes. */
  readonly kinds: ReadonlySet<string>;
  /** The longest delay between a sample's response and its last write. */
  readonly lateMs: number;
  readonly #calibration: TableCalibration;
  readonly #names: OperationNames;
  readonly #isPublic: (text: string) => boolean;
  readonly #changedColumns = new Set<string>();

  /** `names` must already contain the markers and keys of the sample requests. */
  constructor(calibration: TableCalibration, names: OperationNames, isPublic: (text: string) => boolean) {
    this.#calibration = calibration;
    this.#names = names;
    this.#isPublic = isPublic;
    const { samples, commits, strays, timers } = calibration;
    const changes = samples.flatMap((sample) => sample.changes.map(({ change }) => change));
    const once = samples.filter(({ kind }) => kind === "once");
    this.written = new Set(changes.map(({ table }) => table.name));
    this.ownRows = new Set([...grouped(once, ({ attempt }) => attempt.endpoint).values()].flatMap(insertedByAll));
    const naming = (namesOf: (sample: SeenSample) => readonly string[]): readonly string[] =>
      [...this.written].filter((table) => once.every((sample) => isNamedIn(table, sample, namesOf(sample))));
    this.marked = naming(({ attempt }) => [attempt.reference]);
    this.traced = naming(({ attempt: { reference, key } }) => [reference, ...(key === null ? [] : formsOfKey(key))]);
    this.crowded = new Set(strays.flatMap(({ change }) => (change.kind === "delete" ? [] : change.table.name)));
    this.kinds = new Set(changes.filter(({ kind }) => kind !== "delete").map(kindOfWork));
    this.lateMs = latenessOf(samples, livesIn(commits), timers).ms;
    this.learn(commits);
  }

  /** Records which columns these commits change. Call this for every commit of the load. */
  learn(commits: readonly Commit[]): void {
    addChangedColumns(this.#changedColumns, commits);
  }

  /**
   * Whether each sample transaction that changed this table contains the operation's marker, or the id of an object
   * from its setup.
   */
  isNamedBySetup(table: string, withSetup: readonly string[]): boolean {
    return this.#calibration.samples.every((sample) => {
      const { reference, endpoint, request } = sample.attempt;
      const ids = [...idsIn(`${request.path} ${request.body}`), ...(request.path.match(/(?<=\/)\d+(?=[/?]|$)/g) ?? [])];
      // Ignores unmatched changes, because the samples and setups of other shards may have made them.
      const own = { ...sample, changes: sample.changes.filter(({ isUntied }) => !isUntied) };
      return (
        sample.kind !== "once" ||
        isNamedIn(table, own, withSetup.includes(endpoint) ? [reference, ...ids] : [reference])
      );
    });
  }

  /**
   * Whether the operation's samples contain changes like all of these. If so, they are not taken for changes of its
   * setup.
   */
  isLike(endpoint: string, changes: readonly RowChange[]): boolean {
    const own = this.#calibration.samples.flatMap((one) => (one.attempt.endpoint === endpoint ? one.changes : []));
    return changes.every(({ table, kind }) =>
      own.some(({ change }) => change.table.name === table.name && change.kind === kind),
    );
  }

  comparisonFor(commits: readonly Commit[]): Comparison {
    const { samples, commits: earlier, timers } = this.#calibration;
    const all = [...earlier, ...commits];
    const lives = livesIn(all);
    const stateColumns = stateColumnsOf(samples, all, lives);
    const known = { changedColumns: this.#changedColumns, stateColumns, lives, isByTimer: timerTest(timers) };
    const summed = (changes: readonly OwnedChange[]) => publicWrites(changes, known, this.#isPublic);
    return {
      samples: samplesOf(samples, summed, this.#names),
      writesOf: (changes) => summed(changes).map(({ write }) => write),
    };
  }
}

/**
 * Removes the changes of other shards, which send their samples at the same time. If this shard's changes to a table
 * match its samples, an unmatched change there has another shard's key.
 */
export function withoutOtherShards(calibration: TableCalibration): TableCalibration {
  const all = calibration.samples.flatMap(({ changes }) => changes);
  const tied = new Set(all.flatMap(({ change, isUntied }) => (isUntied ? [] : change.table.name)));
  const samples = calibration.samples.map((sample) => ({
    ...sample,
    changes: sample.changes.filter(({ change, isUntied }) => !isUntied || !tied.has(change.table.name)),
  }));
  return { ...calibration, samples };
}

/** For each place, the measure of each operation that writes to it. */
export function measuresByPlace(samples: readonly Sample[]): ReadonlyMap<string, readonly Measure[]> {
  const operations = [...grouped(samples, ({ endpoint }) => endpoint).values()].filter(hasEnoughSamples);
  return grouped(
    operations.flatMap((own) => measuresOf(own, [], [])),
    idOf,
  );
}

function insertedByAll(samples: readonly SeenSample[]): readonly string[] {
  const inserted = samples.map(({ changes }) =>
    changes.flatMap(({ change }) => (change.kind === "insert" ? change.table.name : [])),
  );
  return (inserted[0] ?? []).filter((table) => inserted.every((own) => own.includes(table)));
}

/** If the sample inserted rows, only the inserts need a name. Later updates are matched through the row. */
function isNamedIn(table: string, { changes }: SeenSample, names: readonly string[]): boolean {
  const hasName = ({ after }: RowChange): boolean =>
    Object.values(after ?? {}).some((text) => names.some((name) => text?.includes(name)));
  const own = changes.filter(({ change }) => change.table.name === table);
  const inserts = own.filter(({ change }) => change.kind === "insert");
  return (inserts.length > 0 ? inserts : own).every(({ change, commit }) =>
    commit.isMerged ? hasName(change) : commit.changes.some(hasName),
  );
}
