import { expect, test } from "vitest";
import { firstDifference, likelyCause } from "./play-difference.ts";

const reads = (...places: string[]) =>
  places.map((place) => ({ at: { kind: "read", place }, tables: [place], isDurable: false }) as const);
const ok = (text: string) => ({ kind: "responded", status: 200, headers: {}, body: { text, bytes: 0 } }) as const;

test("a read that only the recording has points to a cache", () => {
  expect(likelyCause(reads("sessions", "orders"), reads("orders"))).toBe(
    "It first leaves out a read of sessions, so the service probably caches that in memory",
  );
  expect(likelyCause(reads("orders"), reads("orders"))).not.toContain("caches");
});

test("two responses with one status differ in a named field", () => {
  expect(firstDifference(ok('{"at":2,"code":"NO_ORDER"}'), ok('{"at":1,"id":7}'))).toEqual([
    '/code is "NO_ORDER"',
    "without that field",
  ]);
});
