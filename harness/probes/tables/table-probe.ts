/** Collects the changes of the databases of one environment, and says what each operation wrote. */
import { grouped } from "../../core/grouped.ts";
import { requestShape } from "../../model/run/footprint.ts";
import { baseNameOf, type Sample, type TableReading, type Write } from "../../model/run/writes.ts";
import { type ChangeLog, type Commit, idIn, type OwnedChange } from "./change-log.ts";
import type { OperationNames } from "./operation-names.ts";
import { changesByOperation } from "./row-owners.ts";
import { addChangedColumns, summedWrites } from "./summed-writes.ts";
import { type SentSample, traitsOf } from "./traits.ts";

/** The changes stay in memory until the run ends. A default run of the reference service makes a tenth of this. */
const CHANGES_MAX = 500_000;

/** What the environments of a run share. */
export interface SharedNames {
  readonly names: OperationNames;
  readonly changedColumns: Set<string>;
}

/** How long after their response the samples still wrote, and to which tables. */
export interface Lateness {
  readonly ms: number;
  readonly tables: ReadonlySet<string>;
}

interface Database {
  readonly log: ChangeLog;
  readonly commits: Commit[];
  /** By marker: where its setup ended, and where its sample had its response. */
  readonly setUpAt: Map<string, bigint>;
  readonly respondedAt: Map<string, bigint>;
  /** The owners of rows whose short id a setup returned. Null: several setups returned it. */
  readonly setupRows: Map<string, string | null>;
}

interface Tied extends OwnedChange {
  readonly isLate: boolean;
}

export class TableProbe {
  readonly #databases: readonly Database[];
  readonly #shared: SharedNames;
  readonly #samples: (SentSample & Pick<Sample, "kind">)[] = [];
  #changes = 0;

  constructor(logs: readonly ChangeLog[], shared: SharedNames) {
    const empty = () => ({ commits: [], setUpAt: new Map(), respondedAt: new Map(), setupRows: new Map() });
    this.#databases = logs.map((log) => ({ log, ...empty() }));
    this.#shared = shared;
  }

  /** What is committed by now belongs to the setups of these operations, and is not part of their footprints. */
  async noteSetups(setups: readonly { reference: string; values: Readonly<Record<string, unknown>> }[]): Promise<void> {
    for (const { log, setUpAt, setupRows } of this.#databases) {
      const position = await log.position();
      const tables = log.tables();
      for (const { reference, values } of setups) {
        setUpAt.set(reference, position);
        for (const [step, value] of Object.entries(values)) {
          this.#shared.names.noteSetup(reference, String(value));
          const table = tables.find(({ name }) => [step, `${step}s`].includes(baseNameOf(name)));
          if (table === undefined) continue;
          const row = idIn(table.name, String(value));
          setupRows.set(row, setupRows.has(row) ? null : reference);
        }
      }
    }
  }

  /** Call it as soon as the sample has its last response. */
  async noteSample(sample: SentSample & Pick<Sample, "kind">): Promise<void> {
    for (const { log, respondedAt } of this.#databases) respondedAt.set(sample.attempt.reference, await log.position());
    this.#samples.push(sample);
  }

  /** Resolves to the tables that got inserts or updates since the last call. */
  async collect(): Promise<ReadonlySet<string>> {
    const written = new Set<string>();
    for (const { log, commits } of this.#databases) {
      for await (const batch of log.read()) {
        addChangedColumns(this.#shared.changedColumns, batch);
        for (const commit of batch) {
          commits.push(commit);
          this.#changes += commit.changes.length;
          for (const { kind, table } of commit.changes) if (kind !== "delete") written.add(table.name);
        }
        if (this.#changes > CHANGES_MAX) throw new Error(`found more than ${CHANGES_MAX} changed rows`);
      }
    }
    return written;
  }

  lateness(): Lateness {
    const tied = this.#samples.length === 0 ? undefined : this.#tied();
    const late = this.#samples.flatMap(({ attempt }) => {
      const changes = tied?.get(attempt.reference)?.filter(({ change }) => change.kind !== "delete") ?? [];
      const from = (changes.findLast(({ isLate }) => !isLate) ?? changes[0])?.commit.atMs ?? 0;
      return changes.flatMap(({ isLate, change, commit }) => (isLate ? { ms: commit.atMs - from, ...change } : []));
    });
    return { ms: Math.max(0, ...late.map(({ ms }) => ms)), tables: new Set(late.map(({ table }) => table.name)) };
  }

  /** `isPublic`: may this number appear in a history? */
  reading(isPublic: (text: string) => boolean): Pick<TableReading, "written" | "samples"> {
    const tied = this.#tied();
    const summed = (changes: readonly Tied[]) =>
      summedWrites(changes, this.#shared.changedColumns).filter(
        ({ write }) => write.kind !== "sum" || isPublic(String(Math.abs(write.net))),
      );
    const all = [...tied].map(([reference, own]) => ({
      reference,
      writes: summed(own).map(({ write }): Write => write),
    }));
    const written = [...grouped(all, ({ writes }) => JSON.stringify(writes)).values()].map((same) => ({
      writes: same[0].writes,
      references: same.map(({ reference }) => reference),
    }));
    const samples = this.#samples.map((sample): Sample => {
      const own = tied.get(sample.attempt.reference) ?? [];
      const commits = [...new Set(own.map(({ commit }) => commit))];
      const writes = summed(own).map(({ write, changes }) => {
        const isLate = own.some((one) => one.isLate && one.change.kind !== "delete" && changes.includes(one));
        return {
          ...write,
          traits: [...traitsOf(changes, sample, this.#shared.names), ...(isLate ? (["late"] as const) : [])],
          transactions: [...new Set(changes.map(({ commit }) => commits.indexOf(commit)))],
        };
      });
      return { endpoint: sample.attempt.endpoint, kind: sample.kind, request: requestShape(sample.attempt), writes };
    });
    return { written, samples };
  }

  #tied(): ReadonlyMap<string, readonly Tied[]> {
    const tied = new Map<string, readonly Tied[]>();
    for (const { commits, setUpAt, respondedAt, setupRows } of this.#databases) {
      for (const [reference, changes] of changesByOperation(commits, this.#shared.names, setupRows)) {
        const [from = 0n, until] = [setUpAt.get(reference), respondedAt.get(reference)];
        const own = changes
          .filter(({ commit }) => commit.position > from)
          .map((one) => ({ ...one, isLate: until !== undefined && one.commit.position > until }));
        if (own.length > 0) tied.set(reference, [...(tied.get(reference) ?? []), ...own]);
      }
    }
    return tied;
  }
}
