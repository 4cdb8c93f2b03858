/** Summarises the row changes of the sample requests for the history. */

import { grouped } from "../../../core/grouped.ts";
import { requestShape } from "../../../model/run/footprint.ts";
import { SCALE_TOLERANCE } from "../../../model/run/tolerances.ts";
import { type Sample, type SampleWrite, type Trait, writeOf } from "../../../model/run/writes.ts";
import { numberOf } from "../../../service/stores/changes/cell-values.ts";
import type { OwnedChange } from "../../../service/stores/changes/change-log.ts";
import type { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { isAmountOf } from "./amounts.ts";
import { differencesOf, isNow } from "./differences.ts";
import type { SummedWrite } from "./summed-writes.ts";
import { type SentSample, traitsOf } from "./traits.ts";

export interface NotedSample extends SentSample, Pick<Sample, "kind"> {
  /** For a `varied` sample, its amount divided by the amount of the plain request. */
  readonly factor?: number;
  /** The `setup` of the sample's operation, as JSON. */
  readonly setup?: string;
}

export interface SampleChange extends OwnedChange {
  /** Whether the change was committed after the response. */
  readonly isLate: boolean;
  readonly isUntied: boolean;
}

export interface SeenSample extends NotedSample {
  readonly changes: readonly SampleChange[];
}

export function samplesOf(
  seen: readonly SeenSample[],
  summed: (changes: readonly OwnedChange[]) => readonly SummedWrite[],
  names: OperationNames,
): readonly Sample[] {
  const all = seen.map((sample) => ({
    ...sample,
    writes: summed(sample.changes).map((one) => ({ ...one, ...one.write })),
  }));
  return all.map((sample) => {
    const { endpoint } = sample.attempt;
    const peers = all.filter(({ attempt }) => attempt.endpoint === endpoint);
    const varied = peers.find(({ kind }) => kind === "varied");
    const plain = peers.filter(({ kind }) => kind === "once" || kind === "retried");
    // A merged commit shows no transactions, so each of its changes counts as one.
    const transactionOf = ({ commit, change }: OwnedChange): object => (commit.isMerged ? change : commit);
    const transactions = [...new Set(sample.changes.map(transactionOf))];
    const writes = sample.writes.map((one): SampleWrite => {
      const own = sample.changes.filter((change) => one.changes.includes(change));
      const other = writeOf(one, varied?.writes ?? []);
      const fewest = Math.min(...plain.map(({ writes: theirs }) => writeOf(one, theirs)?.commits ?? 0));
      const isLasting = !one.write.isTemporary || one.kind === "sum";
      const found: Readonly<Partial<Record<Trait, boolean>>> = {
        // Temporary writes are not late work, because many services fill a cache after the response.
        late: isLasting && followsResponse(own, fewest),
        "late-update": isLasting && sample.changes.some((change) => change.isLate && one.later?.includes(change)),
        followed: sample.ids !== undefined && (one.later?.length ?? 0) > 0,
        untied: own.every(({ isUntied }) => isUntied),
        stamp: one.write.kind === "state" && own.every((change) => isStamped(change, one.write.column)),
        amount:
          other === undefined
            ? one.kind === "sum" && isAmountOf(sample.attempt, one.net, sample.setup)
            : isInProportion(one, other, varied?.factor ?? Number.NaN),
      };
      const copies = one.write.kind === "rows" ? copiesAmong(own) : 1;
      return {
        ...one.write,
        ...(copies > 1 && { copies }),
        traits: [
          ...traitsOf(own, sample, names),
          ...Object.entries(found).flatMap(([trait, isThere]) => (isThere ? [trait as Trait] : [])),
        ],
        transactions: [...new Set(own.map((change) => transactions.indexOf(transactionOf(change))))],
      };
    });
    return { endpoint, kind: sample.kind, request: requestShape(sample.attempt), writes };
  });
}

/**
 * Whether the sample wrote here after its response. `fewest` is the number of transactions that every plain sample has
 * here. If the sample reached that number before its response, a later change that does not name it comes from a timer.
 * Such a change must not excuse every missing write as late work.
 */
function followsResponse(changes: readonly SampleChange[], fewest: number): boolean {
  const inTime = new Set(changes.flatMap(({ isLate, commit }) => (isLate ? [] : commit)));
  const isComplete = fewest > 0 && inTime.size >= fewest;
  return changes.some(({ isLate, isUntied }) => isLate && !(isUntied && isComplete));
}

/** Returns how many transactions inserted the same rows, or 1 if their rows differ. */
function copiesAmong(inserts: readonly SampleChange[]): number {
  const contentOf = ({ change: { table, after }, commit }: SampleChange): unknown =>
    Object.entries(after ?? {}).filter(
      ([column, text]) => !table.primaryKey.includes(column) && !isNow(text, commit.atMs),
    );
  const contents = [...grouped(inserts, ({ commit }) => commit).values()].map((own) =>
    JSON.stringify(own.map(contentOf)),
  );
  return new Set(contents).size === 1 ? contents.length : 1;
}

function isStamped({ change, commit: { atMs } }: OwnedChange, column: string | undefined): boolean {
  return differencesOf(change, atMs).some((one) => one.column === column && one.step === null && isNow(one.to, atMs));
}

function isInProportion(plain: SummedWrite, varied: SummedWrite, factor: number): boolean {
  const others = numbersOf(varied);
  return [...numbersOf(plain)].some(
    ([place, value]) => value !== 0 && Math.abs((others.get(place) ?? 0) / value / factor - 1) < SCALE_TOLERANCE,
  );
}

/**
 * Returns the numbers that a write stores: its increment, or the numeric columns of its inserted rows. Numbers inside
 * JSON are skipped, because they usually copy the request.
 */
function numbersOf({ write, changes }: SummedWrite): ReadonlyMap<string, number> {
  if (write.kind !== "rows") return new Map(write.kind === "sum" ? [["", write.net]] : []);
  return new Map(
    changes.flatMap(({ change: { table, after } }, row) =>
      Object.entries(after ?? {}).flatMap(([column, text]): [string, number][] =>
        table.primaryKey.includes(column) ? [] : [[`${row} ${column}`, numberOf(text) ?? 0]],
      ),
    ),
  );
}
