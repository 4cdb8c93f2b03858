import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import type { FaultForm } from "../../model/run/fault-form.ts";
import type { StateChange } from "../../model/run/state-changes.ts";

const call: StateChange = { place: "POST /charges at bank", kind: "call", cells: { "body/amount": "4999" } };
const payment = (status: string): StateChange => ({
  place: "payments",
  kind: "insert",
  cells: { amount: "4999", status },
});
const stock = (left: string): StateChange => ({
  place: "stock",
  kind: "update",
  row: "1",
  cells: { left },
  was: { left: "50" },
});
const [PAID, DECLINED] = [[payment("paid"), stock("45")], [payment("declined")]];

function fails(
  form: FaultForm,
  statuses: [number, number],
  actual: readonly StateChange[],
  end: NonNullable<RouteSketch["end"]>,
) {
  const fault = { id: "call-failed", form, member: "POST /pay #1", place: call.place } as const;
  const changes = { once: [call, ...PAID], actual };
  return (
    reportOfRoutes([{ route: "POST /pay", statuses, changes, end, trial: { kind: "fault", fault } }]).verdict === "fail"
  );
}

test.each<[string, [number, number], readonly StateChange[], boolean]>([
  ["is stored and replayed", [402, 402], DECLINED, false],
  ["stays a server error", [503, 503], [], false],
  ["is stored behind a success", [201, 201], DECLINED, false],
  ["is booked as paid", [201, 201], PAID, true],
  ["is booked as paid by the retry", [503, 201], PAID, true],
  ["is replayed as a success", [402, 201], DECLINED, true],
  ["gives the stock back on each retry", [402, 402], [...DECLINED, stock("55")], true],
  ["is followed by two charges", [503, 201], [call, { ...call }, ...PAID], true],
])("a decline that %s", (_, statuses, actual, isWrong) => {
  expect(fails("decline", statuses, actual, { decline: { changes: DECLINED, isTold: false } })).toBe(isWrong);
});

test("a job that gives up fails only with a call too many, or with a silent loss that its owner forbids", () => {
  const after = (actual: readonly StateChange[], isTold: boolean, isStrict?: true) =>
    fails("outage", [202, 202], actual, { deadJob: { isTold }, ...(isStrict && { isStrict }) });
  expect([after([], false), after([], true, true), after([call], false, true)]).toEqual([false, false, false]);
  expect([after([], false, true), after([call, { ...call }], false)]).toEqual([true, true]);
});
