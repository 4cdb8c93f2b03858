import { expect, test } from "vitest";
import { answer } from "../../../dev/testing/history-builder.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import type { Commit, RowChange, TableShape, Values } from "../../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { livesIn } from "../../../service/stores/changes/row-lives.ts";
import { changesByOperation } from "./row-owners.ts";
import { addChangedColumns, summedWrites } from "./summed-writes.ts";

const [A, B] = ["ip0-aaaaaaaaaaaaaaaa", "ip0-bbbbbbbbbbbbbbbb"];
const KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01";

function change(name: string, before: Values | null, after: Values | null): RowChange {
  const columns = Object.keys(before ?? after ?? {}).map((one) => [one, one === "balance" ? "number" : "other"]);
  const references = { order_id: "orders", customer_id: "customers" };
  const table: TableShape = { name, columns: Object.fromEntries(columns), primaryKey: ["id"], references };
  return { table, kind: before === null ? "insert" : after === null ? "delete" : "update", before, after };
}

const insert = (table: string, values: Values): RowChange => change(table, null, values);

/** Returns the net result of each write, keyed by the operation's marker. */
function written(transactions: readonly (readonly RowChange[])[], names = new OperationNames("ip0")) {
  const commits = transactions.map(
    (changes, index): Commit => ({ position: BigInt(index), fromMs: 0, atMs: 0, changes }),
  );
  const columns = new Set<string>();
  addChangedColumns(columns, commits);
  const owned = [...changesByOperation(commits, names, new Map())];
  return Object.fromEntries(
    owned.map(([owner, changes]) => [
      owner,
      summedWrites(changes, {
        changedColumns: columns,
        stateColumns: new Map(),
        lives: livesIn(commits),
        isByTimer: () => false,
      }).map(({ write }) => `${write.column ?? write.table} ${write.net}`),
    ]),
  );
}

test("a counter that Redis has lost does not belong to the operation that starts it again", () => {
  const step = change("redis:credit:*", { id: "1", balance: "5" }, { id: "1", balance: "10" });
  const again = [insert("redis:credit:*", { id: "1", balance: "5" }), insert("redis:done:*", { id: "2", note: A })];
  expect(written([[{ ...step }], again, [{ ...step }]])[A]).toContain("balance 5");
  expect(written([again, [step]])[A]).toContain("balance 10");
});

test.each([
  [0, [A]],
  [1_000, []],
])("a row of time 0 whose id is in a response belongs, if its operation began at %i, to %j", (beganMs, owners) => {
  const names = new OperationNames("ip0");
  names.noteBegin(A, beganMs);
  names.note({ reference: A, key: KEY } as Attempt, answer(201, { history: ["txn_1111111111"] }));
  expect(Object.keys(written([[insert("transactions", { id: "txn_1111111111" })]], names))).toEqual(owners);
});

test("a transaction that names one operation belongs to it, and so does a later row that refers to its row", () => {
  const credit = change("accounts", { id: "1", balance: "0.1" }, { id: "1", balance: "0.3" });
  const found = written([
    [insert("orders", { id: "7", note: A }), credit],
    [insert("mails", { id: "1", order_id: "7" })],
  ]);
  expect(found).toEqual({ [A]: ["orders 1", "balance 0.2", "mails 1"] });
});

test("a worker's transaction for two operations is divided row by row", () => {
  const batch = [
    insert("mails", { id: "1", note: A }),
    insert("mails", { id: "2", note: B }),
    insert("runs", { id: "1" }),
  ];
  expect(written([batch])).toEqual({ [A]: ["mails 1"], [B]: ["mails 1"] });
});

test("a row that a second operation uses too does not tie later rows to the first", () => {
  const found = written([
    [insert("customers", { id: "1" }), insert("orders", { id: "1", note: A, customer_id: "1" })],
    [insert("visits", { id: "1", customer_id: "1" })],
    [insert("orders", { id: "2", note: B, customer_id: "1" })],
  ]);
  expect(found).toEqual({ [A]: ["customers 1", "orders 1"], [B]: ["orders 1"] });
});

test("a delete counts for the operation that inserted the row, whichever transaction it is in", () => {
  const job = { id: "1", note: A };
  const found = written([[insert("jobs", job)], [change("jobs", job, null), insert("orders", { id: "1", note: B })]]);
  expect(found).toEqual({ [A]: ["jobs 0"], [B]: ["orders 1"] });
});

test("a batch of jobs that is inserted again with the error of one of them keeps its owners", () => {
  const [one, other] = [
    { id: "1", note: "" },
    { id: "2", note: "" },
  ];
  const found = written([
    [insert("orders", { id: "1", note: A }), insert("jobs", one)],
    [insert("orders", { id: "2", note: B }), insert("jobs", other)],
    [one, other].flatMap((job) => [change("jobs", job, null), insert("jobs", { ...job, note: `${A} was declined` })]),
  ]);
  expect(found).toEqual({ [A]: ["orders 1", "jobs 1"], [B]: ["orders 1", "jobs 1"] });
});

test("a key or an id names an operation only if no other operation has it", () => {
  const names = new OperationNames("ip0");
  const attempt = (reference: string, key: string) => ({ reference, key }) as Attempt;
  names.note(attempt(A, KEY), null);
  names.note(attempt(A, KEY), answer(201, { id: "ord_1111111111", shop: "shop_9999999999" }));
  names.note(attempt(B, "other"), answer(201, { id: "ord_2222222222", shop: "shop_9999999999" }));
  const rows = [{ id: `alice:${KEY}` }, { id: "ord_2222222222" }, { id: "shop_9999999999" }];
  const found = written(
    rows.map((row, index) => [insert(`table${index}`, row)]),
    names,
  );
  expect(found).toEqual({ [A]: ["table0 1"], [B]: ["table1 1"] });
});

test("a balance that the first operation inserted does not take the transactions of later ones", () => {
  const names = new OperationNames("ip0");
  names.noteSetup(A, "checkout_1111111111");
  names.noteSetup(B, "checkout_2222222222");
  const paid = (id: string) => change("checkouts", { id, note: "open" }, { id, note: "paid" });
  const found = written(
    [
      [insert("accounts", { id: "1", balance: "5" }), paid("checkout_1111111111")],
      [change("accounts", { id: "1", balance: "5" }, { id: "1", balance: "10" }), paid("checkout_2222222222")],
    ],
    names,
  );
  expect(found).toEqual({ [A]: ["accounts 1", "balance 5", "note 1"], [B]: ["balance 5", "note 1"] });
});
