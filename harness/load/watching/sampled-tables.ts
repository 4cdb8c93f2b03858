/** What the samples of the calibration say about the changes of a load. */
import { grouped } from "../../core/grouped.ts";
import { hasEnoughSamples, idOf, type Measure, measuresOf } from "../../judge/footprints/measures.ts";
import type { Sample, Write } from "../../model/run/writes.ts";
import { formsOfKey } from "../../model/target/key-forms.ts";
import type { Commit, OwnedChange, RowChange } from "../../probes/tables/change-log.ts";
import { kindOfWork, latenessOf } from "../../probes/tables/lateness.ts";
import { idsIn, type OperationNames } from "../../probes/tables/operation-names.ts";
import { livesIn } from "../../probes/tables/row-lives.ts";
import { type SeenSample, samplesOf } from "../../probes/tables/samples.ts";
import { addChangedColumns } from "../../probes/tables/summed-writes.ts";
import { publicWrites, stateColumnsOf, type TableCalibration } from "../../probes/tables/table-probe.ts";

/** For some commits of the load. Their states and sums can be compared only with those of these samples. */
export interface Comparison {
  readonly samples: readonly Sample[];
  writesOf(changes: readonly OwnedChange[]): readonly Write[];
}

import { timerTest } from "../../probes/tables/timers.ts";

export class SampledTables {
  /** The tables that samples wrote. */
  readonly written: ReadonlySet<string>;
  /** Those to which each sample of some operation added a row. */
  readonly ownRows: ReadonlySet<string>;
  /** Those whose changes have the marker in their transaction, and those that have the marker or the key. */
  readonly marked: readonly string[];
  readonly traced: readonly string[];
  /** Those that setups or jobs write too. */
  readonly crowded: ReadonlySet<string>;
  /** As `kindOfWork` gives them, without deletes. */
  readonly kinds: ReadonlySet<string>;
  /** How long after its response a sample still wrote. */
  readonly lateMs: number;
  readonly #calibration: TableCalibration;
  readonly #names: OperationNames;
  readonly #isPublic: (text: string) => boolean;
  readonly #changedColumns = new Set<string>();

  /** `names` must know the samples. */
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

  /** Call it with all commits. */
  learn(commits: readonly Commit[]): void {
    addChangedColumns(this.#changedColumns, commits);
  }

  /** Does each transaction that changed this table have the marker, or the id of what the setup made? */
  isNamedBySetup(table: string, withSetup: readonly string[]): boolean {
    return this.#calibration.samples.every((sample) => {
      const { reference, endpoint, request } = sample.attempt;
      const ids = [...idsIn(`${request.path} ${request.body}`), ...(request.path.match(/(?<=\/)\d+(?=[/?]|$)/g) ?? [])];
      // The samples and setups of other shards may have written meanwhile.
      const own = { ...sample, changes: sample.changes.filter(({ isUntied }) => !isUntied) };
      return (
        sample.kind !== "once" ||
        isNamedIn(table, own, withSetup.includes(endpoint) ? [reference, ...ids] : [reference])
      );
    });
  }

  /** Does the operation make changes like all of these? Then they are not those of its setup. */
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
 * Other shards send their samples at the same time. Where our changes name their sample, one that does not is theirs: it
 * has a key that this shard does not know.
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

/** By place: the measure of each operation that writes there. */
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

/** Later updates of a row that the sample inserted are tied by that row. */
function isNamedIn(table: string, { changes }: SeenSample, names: readonly string[]): boolean {
  const hasName = ({ after }: RowChange): boolean =>
    Object.values(after ?? {}).some((text) => names.some((name) => text?.includes(name)));
  const own = changes.filter(({ change }) => change.table.name === table);
  const inserts = own.filter(({ change }) => change.kind === "insert");
  return (inserts.length > 0 ? inserts : own).every(({ change, commit }) =>
    commit.isMerged ? hasName(change) : commit.changes.some(hasName),
  );
}
