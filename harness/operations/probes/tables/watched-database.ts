/** The commits of one database during a run, each with the operation or the sample that it belongs to. */
import { baseNameOf } from "../../../model/run/writes.ts";
import {
  type ChangeLog,
  type Commit,
  idIn,
  type OwnedChange,
  type TableShape,
} from "../../../service/stores/changes/change-log.ts";
import type { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { changesByOperation } from "./row-owners.ts";
import type { NotedSample, SampleChange } from "./samples.ts";

export interface FinishedSetup {
  readonly reference: string;
  readonly values: Readonly<Record<string, unknown>>;
}

export interface Division {
  /** The changes of each operation by marker, without those of its setup. */
  readonly tied: ReadonlyMap<string, readonly OwnedChange[]>;
  readonly ofSetups: readonly OwnedChange[];
  readonly untied: readonly OwnedChange[];
}

/**
 * The change log positions around a sample request: before it was sent, at its last response, and shortly after that.
 */
type Window = [from?: bigint, respondedAt?: bigint, until?: bigint];

export class WatchedDatabase {
  readonly log: ChangeLog;
  readonly commits: Commit[] = [];
  /** The log position at which each operation's setup ended, by marker. */
  readonly #setUpAt = new Map<string, bigint>();
  /** The owners of rows whose short id a setup returned. Null if several setups returned the same id. */
  readonly #setupRows = new Map<string, string | null>();
  readonly #windows = new Map<NotedSample, Window>();
  #window: Window = [];

  constructor(log: ChangeLog) {
    this.log = log;
  }

  async noteSetups(setups: readonly FinishedSetup[]): Promise<void> {
    const position = await this.log.position();
    const tables = this.log.tables();
    for (const { reference, values } of setups) {
      this.#setUpAt.set(reference, position);
      noteSetupRows(this.#setupRows, tables, { reference, values });
    }
  }

  async openWindow(): Promise<void> {
    this.#window = [await this.log.position()];
  }

  /** Call this method at the sample's last response, and again to close its window. */
  async mark(sample: NotedSample): Promise<void> {
    this.#window.push(await this.log.position());
    this.#windows.set(sample, this.#window);
  }

  divided(names: OperationNames): Division {
    const all = [...changesByOperation(this.commits, names, this.#setupRows)];
    const owned = new Set(all.flatMap(([, changes]) => changes.map(({ change }) => change)));
    const isOfSetup = (reference: string, { commit }: OwnedChange): boolean =>
      commit.position <= (this.#setUpAt.get(reference) ?? -1n);
    const tied = all.map(([marker, changes]) => [marker, changes.filter((one) => !isOfSetup(marker, one))] as const);
    const ofSetups = all.flatMap(([marker, changes]) => changes.filter((one) => isOfSetup(marker, one)));
    const untied = this.commits.flatMap((commit) =>
      commit.changes.flatMap((change) => (owned.has(change) ? [] : { change, commit, isLinked: false })),
    );
    return { tied: new Map(tied), ofSetups, untied };
  }

  /** Returns the changes that name the sample, and the changes within its window that name no operation. */
  changesOf(sample: NotedSample, { tied, untied }: Division): readonly SampleChange[] {
    const [from = 0n, respondedAt = 0n, until = 0n] = this.#windows.get(sample) ?? [];
    const within = untied.filter(({ commit: { position } }) => position > from && position <= until);
    const own = tied.get(sample.attempt.reference) ?? [];
    return [...own, ...within]
      .map((one, index) => ({ ...one, isLate: one.commit.position > respondedAt, isUntied: index >= own.length }))
      .sort((one, other) => Number(one.commit.position - other.commit.position));
  }
}

/**
 * A step such as `payment`, `payment_id`, or `paymentId_2` returns the id of a row in `payments`. This function records
 * the row's owner in `owners` under its `idIn` key, or null if several setups returned the row.
 */
export function noteSetupRows(
  owners: Map<string, string | null>,
  tables: readonly TableShape[],
  { reference, values }: FinishedSetup,
): void {
  for (const [step, value] of Object.entries(values)) {
    const thing = step.replace(/(_id|Id)?(_\d+)?$/, "").toLowerCase();
    const table = tables.find(({ name }) => [step, thing, `${thing}s`].includes(baseNameOf(name)));
    if (table === undefined) continue;
    const row = idIn(table.name, String(value));
    owners.set(row, owners.has(row) ? null : reference);
  }
}
