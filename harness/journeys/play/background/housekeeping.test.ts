import { expect, test } from "vitest";
import { readCommand } from "../../../service/stores/redis/command.ts";
import { noteStatement } from "./housekeeping.ts";
import { FOUND_JOB, lastLateStepOf, longestPauseMs } from "./pauses.ts";
import { ANY_KEY, Polls } from "./polls.ts";

const SEEN = {
  process: "worker",
  mayHaveWritten: true,
  isUnasked: false,
  mayBeAsked: false,
  isInJob: false,
  hasWaitingWorkers: false,
};

/** Returns whether a Redis script counts as background housekeeping. Any other script is recorded as a write. */
function observe(polls: Polls, key: string, result: string, ms = 0, more = {}): boolean {
  const seen = { ...SEEN, result, at: ms - 100_000, ...more };
  const isHousekeeping = noteStatement(polls, key, readCommand(["evalsha", "f00", "1", key]), seen);
  if (!isHousekeeping) polls.noteWrite();
  return isHousekeeping;
}

test("the sweep of a known queue is housekeeping at once, but not a step of its job or of a request", () => {
  expect([
    observe(new Polls(), "asynq:{a}:retry", "0"),
    observe(new Polls(), "asynq:{a}:retry", "1"),
    observe(new Polls(), "asynq:{a}:t:1", "OK"),
    observe(new Polls(), "asynq:{a}:retry", "0", 0, { mayBeAsked: true }),
    observe(new Polls(), "bull:a:active", "0", 0, { hasWaitingWorkers: true }),
  ]).toEqual([true, false, false, false, false]);
});

test("a play waits for such a sweep only while a queue has a job", () => {
  const polls = new Polls();
  for (const ms of [0, 5_000]) observe(polls, "asynq:{a}:retry", "0", ms);
  polls.wrote(["orders"]);
  expect(polls.isAnyDue(15_000)).toBe(false);
  polls.wrote([ANY_KEY]);
  expect(polls.isAnyDue(15_000)).toBe(true);
  polls.noteQueues(true, performance.now() + 1);
  expect(polls.isAnyDue(15_000)).toBe(false);
});

test("the sweep of any queue is housekeeping while it keeps its beat and finds nothing", () => {
  const lastOf = (ms: number, result = "0", work: readonly string[] = []): boolean => {
    const polls = new Polls();
    polls.disturb();
    polls.heartbeats.noteWork(work);
    for (const at of [0, 5_000]) observe(polls, "sweep", "0", at);
    return observe(polls, "sweep", result, ms);
  };
  expect([lastOf(10_050), lastOf(8_000), lastOf(10_000, "1"), lastOf(10_000, "0", ["sweep"])]).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test("a steady write is a heartbeat only if no request can have caused it", () => {
  const beats = (polls: Polls) => [0, 2_000, 4_000].map((ms) => observe(polls, "alive", "OK", ms));
  const asked = new Polls();
  asked.disturb();
  expect(beats(new Polls())).toEqual([false, false, true]);
  expect(beats(asked)).toEqual([false, false, false]);
});

const step = (name: string, afterMs: number) => ({ name, kind: name, afterMs });

test("a step that an equal play lacks neither makes a pause nor shortens one", () => {
  const usual = [step("insert", 0), FOUND_JOB, step("update", 5)];
  expect(longestPauseMs([step("insert", 0), step("sweep", 900), FOUND_JOB, step("update", 5)], usual)).toBe(5);
  expect(longestPauseMs([step("insert", 0), step("sweep", 300), step("update", 400)], usual)).toBe(700);
});

test("a handler has a late step only if it goes on after its response", () => {
  const play = (ms: number) => [step("select", 0), step("enqueue", ms), FOUND_JOB, step("update", 5)];
  expect([lastLateStepOf(play(0), play(30)), lastLateStepOf(play(0), play(0))]).toEqual(["enqueue", undefined]);
});
