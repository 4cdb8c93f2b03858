import { expect, test } from "vitest";
import type { Commit, RowChange, TableShape } from "../../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { type SampleChange, type SeenSample, samplesOf } from "./samples.ts";
import { summedWrites } from "./summed-writes.ts";

const table: TableShape = { name: "users", columns: { points: "number" }, primaryKey: ["id"], references: {} };

/** A transaction that adds to a user's points. By default, it commits before the response and names no operation. */
function added(points: number, how: Partial<SampleChange> = {}): SampleChange {
  const after = { id: "1", points: String(points) };
  const change: RowChange = { table, kind: "update", before: { id: "1", points: "0" }, after };
  const commit: Commit = { position: 0n, fromMs: 0, atMs: 0, changes: [change] };
  return { change, commit, isLinked: false, isLate: false, isUntied: true, ...how };
}

/** For each plain sample: does its write count as work after the response? */
function lateAmong(...windows: readonly (readonly SampleChange[])[]): readonly boolean[] {
  const request = { method: "POST", path: "/orders", headers: {}, body: "{}" };
  const attempt = { endpoint: "order", reference: "order-1", key: null, request };
  const response = { body: { text: "{}" } };
  const seen = windows.map((changes) => ({ kind: "once", attempt, response, changes }) as unknown as SeenSample);
  const known = {
    changedColumns: new Set(["users", "users.points"]),
    stateColumns: new Map(),
    lives: new Map(),
    isByTimer: () => false,
  };
  const samples = samplesOf(seen, (changes) => summedWrites(changes, known), new OperationNames(null));
  return samples.map(({ writes }) => writes.some(({ traits }) => traits.includes("late")));
}

const LATE = { isLate: true };

test("a timer that fires just after the response of a sample does not make the write of its request late", () => {
  expect(lateAmong([added(10), added(6, LATE)], [added(10)], [added(10)])).toEqual([false, false, false]);
  const named = () => added(10, { isUntied: false });
  expect(lateAmong([named(), added(6, LATE)], [named(), added(6, LATE)], [named()])).toEqual([false, false, false]);
});

test("a job that was quick for the other samples is late", () => {
  expect(lateAmong([added(10, LATE)], [added(10)], [added(10)])).toEqual([true, false, false]);
  expect(lateAmong([], [added(10), added(10, LATE)], [added(10)])).toEqual([false, true, false]);
});

test("a further change is late work if every sample has it, or if it names the sample", () => {
  const both = () => [added(10), added(6, LATE)];
  expect(lateAmong(both(), both(), both())).toEqual([true, true, true]);
  expect(lateAmong([added(10), added(6, { ...LATE, isUntied: false })], [added(10)])).toEqual([true, false]);
});
