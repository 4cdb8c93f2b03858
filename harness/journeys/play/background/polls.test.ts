import { expect, onTestFinished, test, vi } from "vitest";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { Polls } from "./polls.ts";

const statement = readStatement("select id from jobs where due");

function observed(...times: readonly (number | "request")[]): Polls {
  const polls = new Polls();
  for (const ms of times) {
    if (ms === "request") polls.disturb();
    else polls.note("jobs", statement, { process: 0, at: ms - 100_000, result: "SELECT 0", isUnasked: false });
  }
  return polls;
}

test("a statement is a poll only if it comes again without a request", () => {
  expect([observed(0, 500).size, observed(0, "request", 500).size, observed(0, 40, 80).size]).toEqual([1, 0, 0]);
});

test("a poll is due after a write to its table, and one late poll does not change its period", () => {
  const polls = observed(0, 500, 1_000, 5_450, 5_500);
  polls.wrote(["orders"]);
  expect(polls.isAnyDue(500)).toBe(false);
  polls.wrote(["jobs"]);
  expect([polls.isAnyDue(499), polls.isAnyDue(500)]).toEqual([false, true]);
});

test("a poll that does not come back after a restart is no longer awaited", () => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  onTestFinished(() => clock.mockRestore());
  const isDueAfter = (restartAgoMs: number): boolean => {
    const polls = observed(0, 500, 1_000);
    polls.noteStart(performance.now() - restartAgoMs);
    polls.wrote(["jobs"]);
    return polls.isAnyDue(500);
  };
  expect([isDueAfter(1_000), isDueAfter(10_000)]).toEqual([true, false]);
});

test.each([
  ["the queue", ["mails", "exports"], true],
  ["the time", ["2030-01-01 10:00:00", "2030-01-01 10:00:01"], false],
  ["the worker", ["worker-5f3a9c01be77d2", "worker-0c1d44e9a2b6f8"], false],
])("if two polls differ in %s (%j), it is %s that the second is still due after the first", (_, names, isDue) => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(1_200);
  onTestFinished(() => clock.mockRestore());
  const polls = new Polls();
  const poll = (index: number, at: number) =>
    polls.note("jobs", statement, {
      process: 0,
      at,
      result: "SELECT 0",
      isUnasked: true,
      identity: names[index] ?? "",
    });
  for (const at of [0, 500, 1_000]) for (const index of [0, 1]) poll(index, at + 100 * index);
  polls.wrote(["jobs"]);
  poll(0, 1_500);
  expect(polls.isAnyDue(500)).toBe(isDue);
  poll(1, 1_600);
  expect(polls.isAnyDue(500)).toBe(false);
});
