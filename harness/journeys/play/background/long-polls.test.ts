import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readCommand } from "../../../service/stores/redis/command.ts";
import { LongPolls } from "./long-polls.ts";
import { ANY_KEY, Polls } from "./polls.ts";

const script = (...keys: readonly string[]) =>
  readCommand(["evalsha", "0", String(keys.length), ...keys.map((key) => `asynq:{mail}:${key}`)]);
const [ADD, TAKE] = [script("t:1", "pending"), script("pending", "paused", "active", "lease")];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function heldMs(polls: LongPolls, meanwhile = (): void => undefined): Promise<number> {
  const from = performance.now();
  const held = polls.hold().then(() => performance.now() - from);
  let isOver = false;
  void held.then(() => {
    isOver = true;
  });
  meanwhile();
  for (await vi.advanceTimersByTimeAsync(0); !isOver; ) await vi.advanceTimersByTimeAsync(10);
  return held;
}

test("without a job, only the first poll of a round is held, and not until its client times out", async () => {
  const polls = new LongPolls();
  expect([await heldMs(polls, () => polls.startJobs()), await heldMs(polls)]).toEqual([2_000, 0]);
});

test("a job that no play asks for starts by itself", async () => {
  const polls = new LongPolls();
  expect(await heldMs(polls, () => polls.note(ADD, "1"))).toBe(500);
});

test("all waiting jobs start together, and the next poll is held again", async () => {
  const polls = new LongPolls();
  polls.note(ADD, "1");
  polls.note(ADD, "1");
  expect(await heldMs(polls, () => polls.startJobs())).toBe(0);
  polls.note(TAKE, "first job");
  expect([polls.mayHaveJobs, await heldMs(polls)]).toEqual([true, 0]);
  polls.note(TAKE, "second job");
  expect([polls.mayHaveJobs, await heldMs(polls)]).toEqual([false, 2_000]);
});

test("after a write without a count, jobs may wait until a poll finds none", () => {
  const polls = new LongPolls();
  polls.note(script("active", "lease", "pending", "t:1"), "OK");
  polls.note(TAKE, "a job");
  expect(polls.mayHaveJobs).toBe(true);
  polls.note(TAKE, "null");
  expect(polls.mayHaveJobs).toBe(false);
});

test("no poll is held after a restore that brings jobs back", async () => {
  const polls = new LongPolls();
  expect(await heldMs(polls, () => polls.reset(true))).toBe(0);
  polls.note(ADD, "1");
  polls.note(TAKE, "a job");
  expect([polls.mayHaveJobs, await heldMs(polls)]).toEqual([true, 0]);
});

test("a held poll keeps its interval, and is awaited only while a job may wait", () => {
  const polls = new Polls();
  const sendEvery = (ms: number, times: number): void => {
    for (let left = times; left > 0; left -= 1) {
      polls.note("take", TAKE, { process: 0, at: performance.now(), result: "null", isUnasked: true });
      vi.advanceTimersByTime(ms);
    }
  };
  sendEvery(1_000, 3);
  expect(polls.mayHold("take")).toBe(false);
  sendEvery(1_000, 3);
  expect(polls.mayHold("take")).toBe(true);
  sendEvery(3_500, 12);
  polls.wrote([ANY_KEY]);
  expect([polls.isAnyDue(1_000, true), polls.isAnyDue(1_000, false)]).toEqual([true, false]);
});
