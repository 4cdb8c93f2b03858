import { expect, test } from "vitest";
import { withKeyHolders } from "./key-holders.ts";
import type { ScheduledRequest } from "./schedule.ts";

const SLOW_MS = 250;

function requests(count: number, gap: number): readonly ScheduledRequest[] {
  return Array.from({ length: count }, (_, index) => ({
    target: index % 2,
    class: index % 3 === 0 ? ("conflict" as const) : ("replay" as const),
    block: 0,
    at: index * gap,
  }));
}

test("every conflict starts in the middle of its key holder's time", () => {
  for (const gap of [1_000, 9_000, 400_000]) {
    const starts = withKeyHolders(requests(300, gap), [SLOW_MS, SLOW_MS]);
    const begun = new Map(
      starts.flatMap(({ request, holder, at }) => (request === null && holder !== null ? [[holder, at]] : [])),
    );
    const conflicts = starts.filter(({ request }) => request?.class === "conflict");
    expect(conflicts).toHaveLength(100);
    for (const { at, holder, target } of conflicts) {
      const age = at - (begun.get(holder ?? "") ?? Number.NaN);
      expect(age).toBeGreaterThanOrEqual(0.29 * SLOW_MS * 1000);
      expect(age).toBeLessThanOrEqual(0.71 * SLOW_MS * 1000);
      expect(holder).toContain(`holder-${target}-`);
    }
  }
});

test("starts are in order, none is before the load, and all requests keep their distances", () => {
  const planned = requests(300, 5_000);
  const starts = withKeyHolders(planned, [SLOW_MS, SLOW_MS]);
  const times = starts.map(({ at }) => at);
  expect(times).toEqual([...times].sort((one, other) => one - other));
  expect(times[0]).toBeGreaterThanOrEqual(0);
  const shifts = new Set(starts.flatMap(({ request, at }) => (request === null ? [] : [at - request.at])));
  expect(shifts.size).toBe(1);
});

test("a target without conflicts has no key holders", () => {
  const starts = withKeyHolders(requests(30, 5_000), [null, null]);
  expect(starts.every(({ request }) => request !== null)).toBe(true);
});
