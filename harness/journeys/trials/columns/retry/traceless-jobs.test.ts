import { expect, test } from "vitest";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { type LoggedPlay, type LoggedWrite, tracelessJobsIn } from "./traceless-jobs.ts";

const TABLES = {
  isIgnored: (place: string) => place === "audit",
  keysOf: (place: string) => (place === "jobs" ? ["id"] : ["name"]),
};

/**
 * `+jobs 98` inserts a row at 98 ms, `-jobs 140` deletes it, and `!mail 120` is a call. The response comes at 100 ms.
 * The table `tasks` has a new name in each play.
 */
function sketched(text: string, nth: number): LoggedPlay {
  const parts = [...text.matchAll(/([-+!])(\S+) (\d+)/g)].map(([, sign, place = "", ms]) => ({
    sign,
    place,
    atMs: Number(ms),
  }));
  const writes = parts.flatMap(({ sign, place, atMs }): LoggedWrite | [] => {
    const shape = { name: place, columns: { id: "number" }, primaryKey: [], references: {} } as const;
    const table = { ...shape, ...(place.includes("bull") && { hasJobs: true as const }) };
    const after = { id: "1", name: place === "tasks" ? `task ${nth}` : "account 7" };
    return sign === "!" ? [] : { table, kind: sign === "+" ? "insert" : "delete", before: null, after, atMs };
  });
  const steps = parts.flatMap(({ sign, place, atMs }) =>
    sign === "!" ? { at: { kind: "call" as const, place }, tables: [], isDurable: true, atMs } : [],
  );
  const changes = parts.flatMap(({ place }): StateChange | [] =>
    text.includes(`-${place} `) ? [] : { place, kind: "insert", cells: {} },
  );
  const files = text.includes("file") ? [{ place: "file:mails", kind: "insert" as const, cells: {} }] : [];
  return { writes, steps, changes: [...changes, ...files], respondedMs: 100, hasWoken: text.includes("woken") };
}

test.each([
  ["a job that only deletes its row", "+orders 98, +jobs 98, -jobs 140", ["jobs"]],
  ["a job before the request's last write", "+jobs 98, +keys 98, -jobs 140", ["jobs"]],
  ["a job that ends with the response", "!bank 90, +orders 98, +jobs 98, -jobs 99", ["jobs"]],
  ["a quick job with a random key", "+orders 98, +tasks 98, -tasks 101", ["tasks"]],
  ["a slow job with a fixed key", "+orders 98, +mails 98, -mails 300", ["mails"]],
  ["a job that writes only an ignored table", "+jobs 98, +audit 139, -jobs 140", ["jobs"]],
  ["a job beside a lock", "+locks 97, +orders 98, +jobs 98, -locks 101, -jobs 140", ["jobs"]],
  ["a job that writes a row", "+jobs 98, +mails 139, -jobs 140", []],
  ["a job that calls a mock", "+jobs 98, -jobs 140, !mail 142", []],
  ["a job that writes a file", "+jobs 98, -jobs 140, file", []],
  ["a job that writes before the response is read", "+jobs 90, +mails 99, -jobs 125", []],
  ["a row that stays", "+jobs 98", []],
  ["a row that is replaced by an equal one", "+orders 97, -jobs 98, +jobs 98", []],
  ["a lock that ends just after the response", "+orders 97, +locks 98, -locks 130", []],
  ["a lock without a key", "+jobs 97, +orders 98, -jobs 99", []],
  ["a held poll of Redis", "+redis:jobs 90, +redis:keys 99, -redis:jobs 151", ["redis:jobs"]],
  ["a blocking read of Redis", "+redis:jobs 90, -redis:jobs 90, +redis:keys 99, woken", ["redis:jobs"]],
  ["a job of a known queue", "+redis:bull 90, -redis:bull 90", ["redis:bull"]],
  ["a job in Redis that calls a mock", "+redis:jobs 90, -redis:jobs 90, !mail 152, woken", []],
  ["a lock in Redis", "+redis:locks 90, +redis:keys 99, -redis:locks 102", []],
])("only a queue that leaves no trace is unseen: %s", (_, text, expected) => {
  expect(tracelessJobsIn([sketched(text, 1), sketched(text, 2)], TABLES).queues).toEqual(expected);
});

test("one play that shows the work of a job clears its queue", () => {
  const plays = ["+jobs 98, +mails 98, -jobs 140", "+jobs 98, +mails 139, -jobs 140"].map(sketched);
  expect(tracelessJobsIn(plays, TABLES).suspects).toEqual([]);
});
