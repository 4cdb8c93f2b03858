import { expect, test } from "vitest";
import { answer, HistorySketch, SCENARIO } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { Event } from "../../../../model/run/event.ts";
import { mayBeOfDeadConnection } from "./dead-connections.ts";

/** Whether a server error in an interleaving is excused, after an earlier fault cut off a request on replica 0. */
function isExplained(replica: number, result: string): boolean {
  const events = new HistorySketch()
    .fault("lost-holder", { replica: 0, operation: "lost" }, 1, 2)
    .attempt({ replica }, 10, 20, answer(500))
    .attempt({ replica }, 30, 40)
    .attempt({ replica }, 3, 4)
    .events();
  const which = { scenario: SCENARIO, endpoint: "create", start: "fresh", number: 1, switches: 0 } as const;
  const order: Event[] = [
    { type: "statement", at: 15_000, attemptId: "a1", replica, text: "insert into keys", result },
    { type: "order", at: 40_000, ...which, sides: [], attempts: ["a1", "a2"] },
  ];
  const { scenarios } = historyOf([...events.slice(0, -2), ...order, ...events.slice(-2)]);
  return scenarios.some((history) => history.attempts.some((one) => mayBeOfDeadConnection(history, one)));
}

test("a lost request can leave a dead connection only at its own replica", () => {
  expect([isExplained(0, "INSERT 0 1"), isExplained(1, "INSERT 0 1")]).toEqual([true, false]);
});

test("no dead connection explains a request whose statement the database refused", () => {
  expect(isExplained(0, "error 23505: duplicate key")).toBe(false);
});
