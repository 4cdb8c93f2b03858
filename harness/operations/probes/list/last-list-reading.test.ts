import { expect, test, vi } from "vitest";
import { lastListReading } from "./last-list-reading.ts";
import type { PagedList } from "./paged-list.ts";

test("the rows of a second user, which come last, do not hide that a list in the order of time has lost a row", async () => {
  // Each look at the clock takes longer than the wait for late rows.
  let now = 0;
  using _ = vi.spyOn(performance, "now").mockImplementation(() => (now += 60_000));
  const effects = [..."acdfghiB"].map((operation) => ({ operation, columns: {} }));
  const reader = { source: { line: "GET /orders" } };
  const list = { reader, end: "silent", lagMs: 0, foreignMarkers: new Set(["B"]) } as unknown as PagedList;
  const { partial } = await lastListReading(list, {
    read: async () => ({ effects, records: null, quiet: false, failure: null }),
    acknowledged: [..."aBcdefghi"],
    signal: new AbortController().signal,
  });
  expect(partial).toBeUndefined();
});
