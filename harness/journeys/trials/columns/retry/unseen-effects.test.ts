import { expect, test } from "vitest";
import { sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { addsDelayedJob, tracelessQueuesIn } from "./unseen-effects.ts";

const ENQUEUE = "insert outbox, commit outbox";
const rowsIn = (places: readonly string[]) =>
  places.map((place): StateChange => ({ place, kind: "insert", cells: {} }));

test.each([
  ["a job that only deletes its row", `${ENQUEUE}, job, delete outbox, commit outbox`, [], [], ["outbox"]],
  ["a job that calls a mock", `${ENQUEUE}, job, call mail`, [], [], []],
  ["a job that writes another table", `${ENQUEUE}, job, insert mails, commit mails`, [], [], []],
  ["a job that writes a file", ENQUEUE, [], ["file:mails"], []],
  ["a row that stays", ENQUEUE, ["outbox"], [], []],
  ["a lock that the request deletes", `${ENQUEUE}, delete outbox, commit outbox`, [], [], []],
])("only a queue that leaves no trace is unseen: %s", (_, steps, kept, late, expected) => {
  expect(tracelessQueuesIn(sketchedHandler(steps).points, rowsIn(kept), rowsIn(late))).toEqual(expected);
});

test("a request adds a delayed job only if its queue had none before", () => {
  const [idle, waiting] = [[{}], [{ nextJobAtMs: 5_000 }]];
  expect(addsDelayedJob(idle, waiting)).toBe(true);
  expect([addsDelayedJob(idle, idle), addsDelayedJob(waiting, [{ nextJobAtMs: 9_000 }])]).toEqual([false, false]);
});
