import { expect, test } from "vitest";
import { HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import { requestShape } from "../../../model/run/footprint.ts";
import { choicesFor, type Sample, type TableReading, type Trait, type Write } from "../../../model/run/writes.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { invariants } from "../invariants/list.ts";
import { judge } from "../judge.ts";

const KEY = "plain-first-9096ff8ca56e";
const OTHER_KEY = "another-key-1234567890ab";
const RULES = { count: [], ignore: [], queried: [], records: [] };

type Tables = Readonly<Record<string, readonly Trait[]>>;

const ORDER: Tables = {
  orders: ["key", "with-key", "quantity"],
  lines: ["named", "link", "with-key", "quantity"],
};

interface Run {
  /** Each attempt takes 5 ms, and they begin 10 ms apart. */
  readonly sent: readonly (readonly [operation: string, key: string])[];
  /** How often each operation wrote the tables. */
  readonly tied?: Readonly<Record<string, number>>;
  /** The times of writes that cannot be linked to an operation. */
  readonly untiedMs?: readonly number[];
  /** The tables that the retry of a sample wrote again. */
  readonly repeated?: readonly string[];
  readonly count?: readonly string[];
}

function harmsOf(tables: Tables, { sent, tied = {}, untiedMs = [], repeated = [], count = [] }: Run): string[] {
  const sketch = new HistorySketch().withoutGroundTruth();
  for (const [index, [operation, key]] of sent.entries())
    sketch.attempt({ operation, key }, 10 * index, 10 * index + 5);
  const rows = (table: string, net: number): Write => ({ table, kind: "rows", net, commits: net });
  const writes = (times: number) =>
    Object.keys(tables).map((table) => rows(table, repeated.includes(table) ? times : 1));
  const sample = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: Object.entries(tables).map(([table, traits]) => ({
      ...rows(table, kind === "retried" && repeated.includes(table) ? 2 : 1),
      traits,
      transactions: [0],
    })),
  });
  const reading: TableReading = {
    written: Object.entries(tied).map(([reference, times]) => ({ references: [reference], writes: writes(times) })),
    untied: [{ writes: writes(1), spans: untiedMs.map((ms) => ({ from: ms * 1000, until: ms * 1000 })) }],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map(sample),
    rules: { ...RULES, count },
  };
  const events = sketch.events().map((event): Event => {
    const create = event.type === "run" ? event.run.endpoints["create"] : undefined;
    if (event.type !== "run" || create === undefined) return event;
    return { ...event, run: { ...event.run, endpoints: { create }, undecided: "inconclusive" } };
  });
  const found = judge(historyOf([...events, { type: "written", at: 0, stage: "calm", reading }]), invariants);
  return [
    ...new Set(found.invariants.flatMap((one) => one.violations.flatMap(({ violation }) => violation.harm ?? []))),
  ];
}

const FAMILY: Run["sent"] = [
  ["op-a", KEY],
  ["op-b", `${KEY}:lock`],
];

test("lines that are tied through the key of their order are not lost if one key contains another", () => {
  expect(harmsOf(ORDER, { sent: FAMILY, untiedMs: [2, 12] })).toEqual([]);
});

test("such lines are lost if nothing was written in the window of their operation", () => {
  expect(harmsOf(ORDER, { sent: FAMILY, untiedMs: [2], count: ["lines"] })).toEqual(["lost"]);
  expect(harmsOf(ORDER, { sent: [["op-a", KEY]] })).toEqual(["lost"]);
});

test("a later row without a tie does not stand for the row of an operation that has its own key", () => {
  const tables: Tables = { orders: ["key", "with-key", "amount"] };
  const sent: Run["sent"] = [["op-c", OTHER_KEY], ...FAMILY];
  expect(harmsOf(tables, { sent, tied: { "op-c": 1 }, untiedMs: [12, 22] })).toEqual([]);
  expect(harmsOf(tables, { sent, untiedMs: [12, 22, 23], count: ["orders"] })).toContain("lost");
});

test.each<[string, Tables, readonly string[], readonly string[]]>([
  ["an order and its lines", ORDER, [], ["twice"]],
  ["them beside a write that it does not repeat", { ...ORDER, seats: ["with-key"] }, ["seats"], []],
  ["a row with the key and a number", { inbound: ORDER["orders"] ?? [] }, [], []],
  ["a row with lines that have no quantity", { ...ORDER, lines: ["named", "link", "with-key"] }, [], []],
  ["a row that describes the request", { ...ORDER, orders: ["key", "with-key", "quantity", "request"] }, [], []],
])("a retry that inserts %s again", (_, tables, guarded, harms) => {
  const sent: Run["sent"] = [
    ["op-a", KEY],
    ["op-a", KEY],
  ];
  const repeated = Object.keys(tables).filter((table) => !guarded.includes(table));
  expect(harmsOf(tables, { sent, tied: { "op-a": 2 }, repeated })).toEqual(harms);
});

test("a key that a form or JSON escapes leaves the shape of its request alone", () => {
  const shapeOf = (key: string, body: string) =>
    requestShape({ key, reference: "op-a", request: { path: "/hook", body } } as Attempt);
  expect(shapeOf("a:lock", "id=a%3Alock")).toBe(shapeOf(KEY, `id=${KEY}`));
  expect(shapeOf('a"b', String.raw`{"id":"a\"b"}`)).toBe(shapeOf(KEY, `{"id":"${KEY}"}`));
});

test("a question never offers a line that the file has", () => {
  const linesFor = (name: string) =>
    choicesFor([name], { ...RULES, count: ["orders"], sometimes: ["fees"] }, true).map(({ line }) => line);
  expect(linesFor("orders")).toEqual(["tables.sometimes: [fees, orders]", "tables.ignore: [orders]"]);
  expect(linesFor("fees")).toEqual(["tables.count: [orders, fees]", "tables.ignore: [fees]"]);
});
