import fc from "fast-check";
import { expect, test } from "vitest";
import type { Row } from "../../../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../../../model/run/table-state.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { mayCheck } from "./checks.ts";
import { edgeOf } from "./edge.ts";
import type { Offsets } from "./limit-probe.ts";
import { isCarried, type Move, movesOf } from "./moves.ts";
import { editOf } from "./stored-edits.ts";
import { counterOf, grainOf, quotasOf, readColumnsOf } from "./stored-parameters.ts";

const NOW = 1_800_000_000_000;
type Cells = Record<string, unknown>;

function table(rows: readonly Cells[]) {
  const asRow = (row: Cells, at: number): Row =>
    Object.fromEntries(Object.entries({ id: at + 1, ...row }).map(([column, cell]) => [column, String(cell)]));
  return tableOf(rows.map(asRow), ["id"], undefined, { guest: "id", hall: "id" }, ["code"]);
}

/**
 * Builds the changes of two requests from the rows of the table `t`: at the start, after each alone, and after both.
 */
function played(start: Cells[], ours: Cells[], theirs: Cells[], both: Cells[], others: Record<string, Cells[]> = {}) {
  const stateOf = (rows: Cells[]): Checkpoint => ({
    atMs: NOW,
    states: [{ tables: new Map([["t", table(rows)]]), counters: new Map([["t_id_seq", 1n]]) }],
  });
  const base = stateOf(start);
  const since = (rows: Cells[]) => changedRows(base, stateOf(rows));
  const changes = { ours: since(ours), theirs: since(theirs), both: since(both), atMs: NOW, storeOf: () => 0 };
  const tables = new Map([
    ...tablesIn(base),
    ...Object.entries(others).map(([place, rows]) => [place, table(rows)] as const),
  ]);
  const moves = movesOf(changes);
  const numbers = {
    changes,
    moves,
    read: readColumnsOf(tables, changes, []),
    grain: grainOf(moves, []),
    isOneRoute: true,
  };
  const edited = (offsets: Offsets) => editOf(numbers, offsets).apply(base);
  const rowsAt = (offsets: Offsets) => rowsOf(tablesIn(edited(offsets)).get("t"));
  return { ...numbers, tables, edited, rowsAt, ids: moves.map(({ id }) => id) };
}

function stepsOf(texts: readonly string[]): readonly ObservedStep[] {
  return texts.map((name) => {
    const kind = name === "commit" ? name : /^(insert|update)/.test(name) ? "write" : "read";
    return { at: { kind, place: "t", statement: { name, nth: 1 } }, tables: ["t"], isDurable: kind === "commit" };
  });
}

const inserted = (ours: Cells, theirs: Cells, others = {}) => played([], [ours], [theirs], [ours, theirs], others);

test("any two decimal amounts find the room for one, above any floor", async () => {
  const cents = fc.integer({ min: 1, max: 90_000 });
  await fc.assert(
    fc.asyncProperty(cents, cents, fc.nat(1e9), fc.nat(1e9), async (ours, theirs, spare, credit) => {
      const after = (spent: number) => [{ balance: ((ours + theirs + spare - spent) / 100).toFixed(2) }];
      const wallet = played(after(0), after(ours), after(theirs), after(ours + theirs));
      const counter = counterOf([wallet.moves[0] as Move], wallet, { ...wallet, isTotalled: false, learned: [] });
      const { headroom } = await edgeOf(counter, async (at) => {
        const left = Math.round(100 * Number(wallet.rowsAt({ [counter.id]: at })[0]?.["balance"])) + credit;
        return left >= ours + theirs ? "both" : left >= Math.max(ours, theirs) ? "one" : "none";
      });
      expect(headroom).toBe("one");
    }),
  );
});

test("a changed number is a counter, also inside JSON, but a state, a time, and a reference are not", () => {
  const after = (count: number) => [
    { state: Math.sign(count), at: NOW + count, hall: count, data: `{"used":${count}}` },
  ];
  const { ids, rowsAt } = played(after(0), after(1), after(1), after(2));
  expect(ids).toEqual(["rising t.data/used"]);
  expect(rowsAt({ "rising t.data/used": 99 })).toMatchObject([{ state: "0", data: '{"used":99}' }]);
});

test("copies of a row keep what both requests share, and get their own ids, customers, and unique texts", () => {
  const { rowsAt, edited } = inserted({ hall: 1, guest: 4, code: "a" }, { hall: 1, guest: 5, code: "b" });
  const rows = rowsAt({ "rows of t": 2 });
  expect(rows).toMatchObject([
    { id: "1", hall: "1", guest: "1000004" },
    { id: "2", hall: "1", guest: "1000005" },
  ]);
  expect(new Set(["a", ...rows.map(({ code }) => code)]).size).toBe(3);
  expect(edited({ "rows of t": 2 }).states[0]?.counters.get("t_id_seq")).toBe(3n);
});

test("a sum has its own position, whatever the count of its rows", () => {
  const { rowsAt } = inserted({ amount: -3 }, { amount: -3 });
  fc.assert(
    fc.property(fc.nat(20), fc.integer({ min: -2, max: 1e6 }), (count, sum) => {
      const rows = rowsAt({ "rows of t": count, "sum of t.amount": sum });
      expect(rows.reduce((total, { amount }) => total + Number(amount), 3 * sum)).toBe(0);
      expect(rows).toHaveLength(count + Number(sum !== count));
    }),
  );
});

test("a counter that the first request creates gets one row", () => {
  const { ids, rowsAt } = played([], [{ used: 1, tier: 2 }], [{ used: 1, tier: 2 }], [{ used: 2, tier: 2 }]);
  expect(ids).toEqual(["sum of t.used"]);
  expect(rowsAt({ "sum of t.used": 49 })).toEqual([{ id: "1", used: "49", tier: "2" }]);
});

test("the rows that requests take from a pool are counted", () => {
  const taken = (count: number) => [0, 1, 2].map((at) => ({ guest: at < count ? 4 : "none" }));
  const { rowsAt } = played(taken(0), taken(1), taken(1), taken(2));
  expect(rowsAt({ "rows of t": 2 }).filter(({ guest }) => guest === "4")).toMatchObject([
    { id: "1000001" },
    { id: "1000002" },
  ]);
});

test("copies can also belong to the first customer, so that a join finds them", () => {
  const { rowsAt } = inserted({ guest: 4, code: "a" }, { guest: 5, code: "b" });
  expect(rowsAt({ "rows of t": 2, "own rows": 1 })).toMatchObject([
    { id: "1", guest: "4" },
    { id: "2", guest: "4" },
  ]);
});

test("a running balance is carried from row to row, and an amount is not", () => {
  const row = { amount: 5, left: 95 };
  const { moves, changes } = played([], [row], [row], [row, { ...row, left: 90 }]);
  expect(moves.filter((move) => isCarried(move, changes))).toMatchObject([{ column: "left" }]);
});

test("a number two joins away is a quota, but a small code is not", () => {
  const many = (first: Cells) => [first, ...Array.from({ length: 60 }, (_, at) => ({ id: `x${at}`, size: 7e6 }))];
  const others = { sites: many({ id: "s", size: 60_000, kind: 2 }), halls: many({ id: "h", site: "s" }) };
  const seats = inserted({ hall: "h" }, { hall: "h" }, others);
  const quotas = quotasOf(seats, seats.tables);
  expect(quotas).toMatchObject([{ id: "sites.size", reach: 59_999 }]);
  expect([300, 59_999, 90_000].map((at) => quotas[0]?.isReachedAt(at))).toEqual([false, true, false]);
});

test.for<[string[], string[]]>([
  [
    ["select sum(amount) from t", "insert into t"],
    ["amount", ""],
  ],
  [["insert into t", "select count(*) from t"], [""]],
  [
    ["select * from t", "insert into t"],
    ["amount", "kind", ""],
  ],
  [["insert into t select ? from t having sum(amount) > ?"], ["amount", ""]],
  [["insert into t", "select * from t"], []],
  [["insert into t", "select * from t where id = ?", "commit"], []],
  [
    ["insert into t", "select * from t where hall = ?", "commit"],
    ["amount", "kind", ""],
  ],
  [
    ["select count(*), max(amount) from t", "insert into t"],
    ["amount", ""],
  ],
  [
    ["aggregate t", "insert t"],
    ["amount", "kind", ""],
  ],
  [[], ["amount", "kind", ""]],
])("the statements %j may check the columns %j of new rows", ([texts, columns]) => {
  const steps = stepsOf(texts);
  const { moves, changes } = inserted({ amount: 5, kind: 2 }, { amount: 5, kind: 2 });
  expect(moves.filter((move) => mayCheck(steps, move, changes)).map(({ column }) => column)).toEqual(columns);
});

test("two requests compete for a number only if they move it in one direction, in one row", () => {
  const rows = (...balances: number[]) => balances.map((balance) => ({ balance }));
  const competes = (theirs: Cells[], both: Cells[]) => {
    const { moves, changes } = played(rows(9, 9), rows(8, 9), theirs, both);
    return moves.some((move) => mayCheck([], move, changes));
  };
  expect(competes(rows(7, 9), rows(6, 9))).toBe(true);
  expect(competes(rows(11, 9), rows(10, 9))).toBe(false);
  expect(competes(rows(9, 7), rows(8, 7))).toBe(false);
});

test("updated rows are counted if a query lists them by the column that changes", () => {
  const rows = (...modes: string[]) => modes.map((mode) => ({ mode }));
  const { moves, changes } = played(rows("off", "off"), rows("on", "off"), rows("off", "on"), rows("on", "on"));
  const isChecked = (condition: string) =>
    moves.some((move) => mayCheck(stepsOf([`select * from t where ${condition}`, "update t"]), move, changes));
  expect(["mode = ?", "id = ? and mode = ?", "code = ?"].map(isChecked)).toEqual([true, false, false]);
});
