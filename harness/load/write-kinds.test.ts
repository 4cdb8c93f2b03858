import { expect, test } from "vitest";
import type { SeenSample } from "../operations/probes/tables/samples.ts";
import type { Commit, RowChange } from "../service/stores/changes/change-log.ts";
import { writeKindsOf, writeText } from "./write-kinds.ts";

const tableOf = (name: string) => ({ name, columns: {}, primaryKey: [], references: {} });
const insert = (name: string): RowChange => ({ table: tableOf(name), kind: "insert", before: null, after: {} });
function update(column: string): RowChange {
  return { table: tableOf("orders"), kind: "update", before: { [column]: "old" }, after: { [column]: "new" } };
}

/** Each list is one transaction. */
function sampleOf(before: readonly RowChange[][], late: readonly RowChange[][] = []): SeenSample {
  const changes = [...before, ...late].flatMap((own) => {
    const commit: Commit = { position: 0n, fromMs: 0, atMs: 0, changes: own };
    return own.map((change) => ({ change, commit, isLinked: false, isUntied: false, isLate: late.includes(own) }));
  });
  return { kind: "once", attempt: { endpoint: "buy" }, changes } as unknown as SeenSample;
}

test("the kinds of write tell the update of a handler from that of its request, and leave out what is rare", () => {
  const usual = () => [[insert("orders"), update("session")], [update("status")]];
  const samples = [usual(), usual(), [...usual(), [insert("bonuses")]]].map((one) =>
    sampleOf(one, [[insert("mails")]]),
  );
  expect(writeKindsOf(samples).map((one) => `${writeText(one)}${one.isOfJob ? " by a job" : ""}`)).toEqual([
    "an insert into orders",
    "an update of orders (session)",
    "an update of orders (status)",
    "an insert into mails by a job",
    "the commit after an update of orders (session)",
  ]);
});
