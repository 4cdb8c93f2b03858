import { expect, test } from "vitest";
import type { Row } from "../../../model/run/store-state.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { type Checkpoint, changedRows } from "../state/checkpoint.ts";
import { StartWrites } from "./start-writes.ts";

const holding = (tables: Record<string, readonly Row[]>): Checkpoint => ({
  atMs: 0,
  states: [
    {
      tables: new Map(Object.entries(tables).map(([name, rows]) => [name, tableOf(rows, ["id"])])),
      counters: new Map(),
    },
  ],
});

test("of the rows that a start writes in a trial, only those of an idle start are left out", () => {
  const [starts, empty] = [new StartWrites(), holding({})];
  starts.learn(empty, holding({ probes: [{ id: "1", host: "a" }], events: [{ id: "1", name: "boot" }] }));
  const ended = holding({
    probes: [{ id: "7", host: "b" }],
    events: [
      { id: "1", name: "paid" },
      { id: "2", name: "boot" },
    ],
    refunds: [{ id: "1" }],
  });
  starts.note(empty, ended);
  const counted = () => changedRows(empty, ended).filter((row) => !starts.has(row, row.place === "events"));
  expect(counted().map(({ place, id }) => `${place} ${id}`)).toEqual(["events 1", "refunds 1"]);
  starts.forgetPlay();
  expect(counted()).toHaveLength(4);
});
