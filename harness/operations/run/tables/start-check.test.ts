import { expect, test } from "vitest";
import {
  type ChangeLog,
  type RowChange,
  type TableShape,
  truncationOf,
} from "../../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { livesIn } from "../../../service/stores/changes/row-lives.ts";
import { TableProbe } from "../../probes/tables/table-probe.ts";
import { checkRestarts } from "./start-check.ts";

const MARKER = "ip0123abcd-0123456789abcdef";
const RESTART = { fromMs: 10_000, untilMs: 11_000 };

const shape = (name: string): TableShape => ({ name, columns: { id: "other" }, primaryKey: ["id"], references: {} });
const row = (id: string) => ({ id, reference: MARKER });
const insert = (table: string, id: string): RowChange => ({
  table: shape(table),
  kind: "insert",
  before: null,
  after: row(id),
});
const remove = (table: string, id: string): RowChange => ({
  table: shape(table),
  kind: "delete",
  before: row(id),
  after: null,
});
const commit = (atMs: number, changes: readonly RowChange[]) => ({
  position: BigInt(atMs),
  fromMs: atMs,
  atMs,
  changes,
});
const WRITTEN = commit(5_000, [insert("orders", "1"), insert("orders", "2"), insert("keys", "1")]);

interface Start {
  readonly changes?: readonly RowChange[];
  readonly atMs?: number;
  readonly dropped?: readonly string[];
  readonly ignore?: readonly string[];
  readonly hasSucceeded?: boolean;
}

async function check({ changes = [], atMs = 10_500, dropped = [], ignore = [], hasSucceeded = true }: Start) {
  const log: ChangeLog = {
    omitted: [],
    tables: () => [],
    position: async () => 0n,
    async *read() {
      yield [WRITTEN, commit(atMs, changes)];
    },
    dropped: async () => dropped,
    [Symbol.asyncDispose]: async () => undefined,
  };
  const success = { attempt: "a#1", operation: "A", reference: MARKER, endpoint: "order", body: "", atMs: 6_000 };
  const successes = new Map(hasSucceeded ? [[MARKER, new Map([["", success]])]] : []);
  const names = new OperationNames("ip0123abcd");
  names.noteSetup(MARKER, "unused");
  const probe = new TableProbe([log], { names, changedColumns: new Set(), successes });
  await probe.collect();
  const usual = async () => ({ written: ["orders", "keys"], isEffect: (table: string) => table === "orders" });
  return checkRestarts(probe, [RESTART], { count: [], ignore, queried: [], records: [] }, usual);
}

const ALL_ORDERS = [remove("orders", "1"), remove("orders", "2")];

test.each<[string, Start]>([
  ["drops", { dropped: ["orders"] }],
  ["truncates", { changes: [truncationOf(shape("orders"))] }],
  ["deletes all rows of", { changes: ALL_ORDERS }],
])("a service that %s the table of its effects at a start is told so", async (_, start) => {
  await expect(check(start)).rejects.toThrow(/drops or empties the table orders when it starts.*start\.migrate/);
});

test.each<[string, Start]>([
  ["deletes some effects", { changes: ALL_ORDERS.slice(1) }],
  ["deletes its unfinished work", { changes: ALL_ORDERS, hasSucceeded: false }],
  ["deletes its effects long after its start", { changes: ALL_ORDERS, atMs: 20_000 }],
  ["forgets only its keys", { changes: [truncationOf(shape("keys"))] }],
  ["drops a table that is ignored", { dropped: ["orders"], ignore: ["orders"] }],
])("the scenarios judge a service that %s", async (_, start) => {
  await expect(check(start)).resolves.toBeUndefined();
});

test("a truncate ends the rows of its table alone", () => {
  const lives = livesIn([WRITTEN, commit(6_000, [truncationOf(shape("orders"))])]);
  expect(WRITTEN.changes.map((change) => lives.get(change)?.last)).toEqual([null, null, row("1")]);
});
