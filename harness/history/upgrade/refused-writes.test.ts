import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import type { Event } from "../../model/run/event.ts";
import { RefusedWrites } from "./refused-writes.ts";

type FaultEvent = Extract<Event, { type: "fault" }>;

const refused = { type: "fault", scenario: "each-write-refused", fault: "write-refused", replica: null } as const;

/** Builds the first release's events for a series of refused writes. `fired` says which faults hit a write. */
function inTurn(fired: readonly boolean[]): readonly FaultEvent[] {
  return fired.flatMap((hasFired, at): readonly FaultEvent[] => [
    { ...refused, at, state: "injected" },
    { ...refused, at, state: "healed", ...(hasFired ? { struck: "an insert into ledger" } : {}) },
  ]);
}

function momentsIn(events: readonly Event[]): readonly (readonly [number | undefined, boolean | undefined])[] {
  const writes = new RefusedWrites();
  const converted = events.map((event) => (event.type === "fault" ? writes.numbered(event) : event));
  return converted.flatMap((event) =>
    event.type === "fault" && event.state === "injected" ? [[event.moment, event.isLastTried] as const] : [],
  );
}

test("writes that the first release refused are numbered anew for each operation", () => {
  const moments = momentsIn(inTurn([true, true, false, true, false])).map(([moment]) => moment);
  expect(moments).toEqual([1, 2, 3, 1, 2]);
});

test("the 24th write that the first release refused was the last that it tried", () => {
  const moments = momentsIn(inTurn([...Array.from({ length: 24 }, () => true), true, false]));
  expect(moments.slice(22)).toEqual([
    [23, false],
    [24, true],
    [1, false],
    [2, false],
  ]);
});

test("in a history of the first release, the numbers agree with the names of the operations", () => {
  const path = join(PROJECT, "harness", "dev", "testing", "fixtures", "format-1", "pass", "history.ndjson");
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  const events = lines.map((line) => JSON.parse(line) as Event);
  const scenario = events.filter((event) => "scenario" in event && event.scenario === refused.scenario);
  const names = events.flatMap((event) =>
    event.type === "invoked" && event.attempt.scenario === refused.scenario ? [event.attempt.operation] : [],
  );
  const inNames = new Set(names.map((name) => Number(/ at moment (\d+)$/.exec(name)?.[1])));
  const moments = momentsIn(scenario).map(([moment]) => moment);
  expect(moments.length).toBeGreaterThan(0);
  expect(new Set(moments)).toEqual(inNames);
});

test("what today's version wrote stays as it is", () => {
  const event: FaultEvent = { ...refused, at: 1, state: "injected", moment: 24, isLastTried: false };
  expect(new RefusedWrites().numbered(event)).toBe(event);
});
