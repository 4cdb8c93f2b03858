import { expect, test } from "vitest";
import type { Commit, RowChange, TableShape } from "../../../service/stores/changes/change-log.ts";
import { livesIn } from "../../../service/stores/changes/row-lives.ts";
import type { SeenSample } from "./samples.ts";
import { summedWrites } from "./summed-writes.ts";
import { timersOf, timerTest } from "./timers.ts";

const table: TableShape = { name: "orders", columns: {}, primaryKey: ["id"], references: {} };

/** Builds an order that is inserted at 0 ms. `updates` lists when each column is updated afterwards. */
function order(id: string, updates: Readonly<Record<string, readonly number[]>>): readonly Commit[] {
  const commit = (atMs: number, change: RowChange): Commit => ({ position: 0n, fromMs: atMs, atMs, changes: [change] });
  const later = Object.entries(updates).flatMap(([column, times]) =>
    times.map((at) => commit(at, { table, kind: "update", before: { id }, after: { id, [column]: `at ${at}` } })),
  );
  return [commit(0, { table, kind: "insert", before: null, after: { id } }), ...later];
}

/** Returns how many updates of each order count as its own work, and not as that of a timer. */
function updatesOf(orders: readonly (readonly Commit[])[], untilMs: number) {
  const lives = livesIn(orders.flat());
  const owned = orders.map((commits) =>
    commits.flatMap((commit) =>
      commit.changes.map((change) => ({ change, commit, isLinked: false, isUntied: false, isLate: commit.atMs > 0 })),
    ),
  );
  const samples = owned.map((changes) => ({ changes }) as unknown as SeenSample);
  const isByTimer = timerTest(timersOf(samples, lives, untilMs));
  const known = { changedColumns: new Set<string>(), stateColumns: new Map(), lives, isByTimer };
  return owned.map((changes) => summedWrites(changes, known)[0]?.write.updates ?? 0);
}

test("a timer is no work of an operation, however seldom it has fired, and a job in the same row is", () => {
  expect(updatesOf([order("1", { age: [20_000, 50_000] })], 70_000)).toEqual([0]);
  expect(updatesOf([order("1", { status: [100, 200], age: [900, 1_900, 2_900] })], 3_000)).toEqual([2]);
});

test("a job that has ended is no timer, however often it has updated its row", () => {
  const progress = Array.from({ length: 30 }, (_, step) => 100 + 10 * step);
  expect(updatesOf([order("1", { progress })], 3_000)).toEqual([30]);
});

test("a job that still runs for the last sample is no timer", () => {
  const orders = [order("1", { status: [100, 200] }), order("2", { status: [2_800, 2_900] })];
  expect(updatesOf(orders, 3_000)).toEqual([2, 2]);
});
