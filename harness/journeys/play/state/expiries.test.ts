import { expect, test } from "vitest";
import type { Row } from "../../../model/run/store-state.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { type Checkpoint, changedRows } from "./checkpoint.ts";
import { Expiries } from "./expiries.ts";
import { maskedChanges } from "./masked-changes.ts";

const at = (atMs: number, ...rows: Row[]): Checkpoint => ({
  atMs,
  states: [{ tables: new Map([["redis:code:*", tableOf(rows, ["key"])]]), counters: new Map() }],
});
const base = at(0, { key: "code:1", value: "a", expires: new Date(5_000).toISOString() });

function kindsUntil(expiries: Expiries, to: Checkpoint): readonly string[] {
  for (const row of changedRows(base, to)) expiries.note(row, base, to);
  const changes = maskedChanges(base, to, {
    beganMs: 0,
    secrets: [],
    isLeftOut: (row) => expiries.hasRunOut(row, to),
  });
  return changes.map(({ kind }) => kind);
}

test("a key that has expired during a play is no change", () => {
  const expiries = new Expiries();
  expect(kindsUntil(expiries, at(6_000))).toEqual([]);
  expect([1_000, 6_000].map((ms) => expiries.mayRunOut("redis:code:*", ms))).toEqual([false, true]);
});

test("a key that a request deletes counts also in a play that outlasts it", () => {
  const expiries = new Expiries();
  expect([100, 6_000].map((ms) => kindsUntil(expiries, at(ms)))).toEqual([["delete"], ["delete"]]);
});
