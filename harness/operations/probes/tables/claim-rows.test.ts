import { expect, test } from "vitest";
import { HistorySketch } from "../../../dev/testing/history-builder.ts";
import type { ChangeLog, RowChange, Values } from "../../../service/stores/changes/change-log.ts";
import { claimRowsOf } from "./claim-rows.ts";

const NOW = Date.parse("2027-01-01T00:00:00Z");
const KEY = "0b7f3c1e-5d2a-4c8b-9e61-7a4f2d9c8b10";
const at = (seconds: number): string => new Date(NOW + seconds * 1000).toISOString();

const change = (name: string, before: Values | null, after: Values | null): RowChange => ({
  table: { name, columns: {}, primaryKey: ["id"], references: {} },
  kind: before === null ? "insert" : after === null ? "delete" : "update",
  before,
  after,
});

/** One commit each second. */
function timesAfter(...changes: readonly RowChange[]) {
  const [sent] = new HistorySketch()
    .attempt({ key: KEY, body: JSON.stringify({ due: at(900) }) }, 0, 1)
    .build().attempts;
  if (sent === undefined) throw new Error("the sketch has one attempt");
  const commits = changes.map((one, index) => {
    const atMs = NOW + index * 1000;
    return { position: BigInt(index), fromMs: atMs, atMs, changes: [one] };
  });
  return claimRowsOf([{ log: {} as ChangeLog, commits }], sent.attempt).map(({ times }) =>
    times.map(({ ms, writtenMs }) => (ms - writtenMs) / 1000),
  );
}

const claim = { id: `alice:${KEY}`, until: at(30), tries: "1" };

test("a time counts from the write that set it", () => {
  const again = { ...claim, tries: "2" };
  expect(timesAfter(change("claims", null, claim), change("claims", claim, again))).toEqual([[30]]);
  expect(timesAfter(change("claims", null, claim), change("claims", claim, { ...again, until: at(61) }))).toEqual([
    [60],
  ]);
});

test("a deleted row, the row of another key, and a log of the attempts are no claims", () => {
  const logged = (id: string) => change("log", null, { id, key: KEY, until: at(30) });
  expect(timesAfter(change("claims", null, claim), change("claims", { id: claim.id }, null))).toEqual([]);
  expect(timesAfter(change("claims", null, { ...claim, id: "other" }))).toEqual([]);
  expect(timesAfter(logged("1"), logged("2"))).toEqual([]);
});

test("a time of the request is not an expiry", () => {
  expect(timesAfter(change("claims", null, { id: KEY, request: JSON.stringify({ due: at(900) }) }))).toEqual([[]]);
});
