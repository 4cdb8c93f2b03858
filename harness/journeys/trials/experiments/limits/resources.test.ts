import { expect, test } from "vitest";
import type { Row } from "../../../../model/run/store-state.ts";
import { type ChangedRow, type Checkpoint, tablesIn } from "../../../play/state/checkpoint.ts";
import { attemptsIn, type Reserve, type Situation } from "../states/attempts.ts";
import { withMoreHeadroom } from "./resource-edits.ts";
import { type Level, type Resource, resourcesAmong } from "./resources.ts";

function row(place: string, before: Row | undefined, after: Row, others: Row[] = []): ChangedRow {
  const rows = new Map([...(before ? [before] : []), ...others].map((one, at) => [`r${at}`, one]));
  return { place, id: before ? "r0" : "new", table: { key: ["id"], rows }, before, after };
}

const tablesOf = (...rows: ChangedRow[]) => new Map(rows.map(({ place, table }) => [place, table]));
const idOf = (id: string): string => id;

function found(...rows: ChangedRow[]): readonly string[] {
  const tables = tablesOf(...rows);
  const inWords = (one: Resource) => `${one.site}: ${one.need} of ${one.levelIn({ tables, idOf })?.headroom}`;
  return [...new Set(resourcesAmong(rows, tables).map(inWords))];
}

test("a falling number, a filling capacity, and the sum of a ledger may be resources", () => {
  expect(found(row("a", { x: "8.5" }, { x: "6.2" }))).toEqual(["a.x: 2.3 of 8.5"]);
  expect(found(row("a", { x: "9", y: "3" }, { x: "9", y: "5" }))).toEqual(["a.x: 2 of 6"]);
  const seat = row("b", undefined, { a: "r0" }, [{ a: "r0" }, { a: "r7" }]);
  expect(found(row("a", { x: "4" }, { x: "4" }), seat)).toEqual(["a.x: 1 of 3"]);
  const entries = [
    { u: "u1", x: "100" },
    { u: "u1", x: "-10" },
    { u: "u2", x: "500" },
  ];
  expect(found(row("a", undefined, { u: "u1", x: "-30" }, entries))).toEqual(["a.x: 30 of 90"]);
  const credit = { u: "u1", k: "in", x: "100" };
  expect(found(row("a", undefined, { u: "u1", k: "out", x: "30" }, [credit]))).toEqual(["a.x: 30 of 100"]);
});

test("a number that the recorded request exceeds is no resource", () => {
  expect(found(row("a", { x: "4", y: "3" }, { x: "4", y: "5" }))).toEqual([]);
});

/** Lists the attempts at a step, each as "amount of stock". The recorded request takes 2 from the stock. */
function attempts(stock: number, step: Situation["step"], more: Partial<Situation & Reserve> = {}): readonly string[] {
  const recorded = row("a", { x: "8" }, { x: "6" });
  const [resource] = resourcesAmong([recorded], tablesOf(recorded)) as [Resource];
  const tables = tablesOf(row("a", { x: String(stock) }, {}));
  const level = resource.levelIn({ tables, idOf }) as Level;
  const reserves = [{ resource, level, isSure: true, isUnderTest: false, ...more }];
  const field = { recorded: 2, unit: 1, site: "a.x" };
  const start = { states: [{ tables }] } as unknown as Checkpoint;
  return attemptsIn({ step, reserves, field, amount: undefined, isCapped: false, ...more }).map(
    ({ amount = 2, edits }) => {
      const edited = tablesIn(edits.reduce((now, edit) => edit(now), start));
      return `${amount} of ${resource.levelIn({ tables: edited, idOf })?.headroom}`;
    },
  );
}

const PLAIN = { way: "plain", site: "" } as const;

test("a refused step gets more room and the recorded amount, unless its line tests that limit", () => {
  expect(attempts(0, PLAIN)).toEqual(["2 of 0", "2 of 200", "2 of 2"]);
  expect(attempts(100, PLAIN, { amount: 25 })).toEqual(["25 of 100", "2 of 300", "2 of 102"]);
  expect(attempts(0, PLAIN, { isUnderTest: true })).toEqual(["2 of 0"]);
});

test("a possible resource gets more room only if it is used up", () => {
  expect(attempts(2, PLAIN, { isSure: false })).toEqual(["2 of 2"]);
  expect(attempts(1, PLAIN, { isSure: false })).toContain("2 of 201");
});

test.each([3, 1000])("the steps at a limit do not depend on a stock of %i", (stock) => {
  expect(attempts(stock, { way: "short", site: "a.x" })).toEqual(["2 of 1"]);
  expect(attempts(stock, { ...PLAIN, headroom: "little" })).toEqual(["2 of 6"]);
  expect(attempts(stock, { way: "whole", site: "a.x" }, { amount: stock })).toEqual([`${stock} of ${stock}`, "2 of 2"]);
  expect(attempts(stock, { way: "above", site: "a.x" }, { amount: stock + 1, isCapped: true })).toEqual(["2 of 1"]);
});

test("a stock inside JSON gets more room too", () => {
  const recorded = row("a", { x: '{"left":8}' }, { x: '{"left":6}' });
  const tables = tablesOf(recorded);
  const [resource] = resourcesAmong([recorded], tables) as [Resource];
  const edit = withMoreHeadroom(resource, resource.levelIn({ tables, idOf }) as Level, 1);
  const edited = edit({ atMs: 0, states: [{ tables, counters: new Map() }] });
  expect(tablesIn(edited).get("a")?.rows.get("r0")).toEqual({ x: '{"left":10}' });
});
