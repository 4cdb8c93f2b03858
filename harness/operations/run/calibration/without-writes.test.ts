import { expect, test } from "vitest";
import type { SampleWrite } from "../../../model/run/writes.ts";
import { type SeenOperation, withoutWrites } from "./without-writes.ts";

const CLEAN = { kind: "once", writes: [] } as const;
const LATE: SampleWrite = { table: "orders", kind: "rows", net: 1, commits: 1, traits: ["late"], transactions: [1] };
const SILENT = { tables: null, unrecognised: null, readsTables: false };
const WRITING = { ...SILENT, tables: { all: ["orders"], unnamed: [], ofJobs: [] } };
const READER: SeenOperation = {
  name: "checkout",
  habits: { ...SILENT, readsTables: true },
  samples: [CLEAN, CLEAN, CLEAN],
  causesEvents: false,
};

test.each<[string, Partial<SeenOperation>, boolean]>([
  ["only reads", {}, true],
  ["sends no statement, and leaves the writes to a webhook", { habits: SILENT, causesEvents: true }, true],
  ["sends no statement, so that the service may use another database", { habits: SILENT }, false],
  ["writes after its response", { samples: [CLEAN, CLEAN, { kind: "once", writes: [LATE] }] }, false],
  ["writes to a table that the stream lacks", { habits: WRITING }, false],
  ["passed no proxy", { habits: undefined, causesEvents: true }, false],
  ["has too few samples", { samples: [CLEAN] }, false],
])("an operation that %s", (_, seen, isWithout) => {
  expect(withoutWrites([{ ...READER, ...seen }])).toEqual(isWithout ? ["checkout"] : []);
});

test("the writes of another operation show that the service uses the database", () => {
  const writer = { ...READER, name: "order", habits: WRITING };
  expect(withoutWrites([{ ...READER, habits: SILENT }, writer])).toEqual(["checkout"]);
});
