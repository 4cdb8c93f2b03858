import { expect, test } from "vitest";
import { patternOf, type Sighting, type WorkSample } from "./work-pattern.ts";

const WORKER = 2;

function seen(name: string, at: number, more: Partial<Sighting> = {}): Sighting {
  const isCommit = name.startsWith("commit");
  const kind = isCommit ? "commit" : name.startsWith("select") ? "read" : "write";
  return { name, at, kind, process: WORKER, role: "", isPublished: isCommit, isEmpty: false, hasKey: false, ...more };
}

const REQUEST = [seen("insert orders", 1, { process: 0 }), seen("commit of orders", 2, { process: 0 })];

function sample(...later: Sighting[]): WorkSample {
  return { sightings: [...REQUEST, ...later], respondedAt: 10, calledAt: null };
}

test("the work is what both samples have after the response, without empty polls and timers", () => {
  const job = (at: number) => [
    seen("update jobs", 20, { isEmpty: true }),
    seen("update jobs", at),
    seen("update heartbeats", at + 1),
    seen("select payouts", at + 2, { isEmpty: true }),
    seen("insert payouts", at + 3),
    seen("commit of payouts", at + 4),
  ];
  const found = patternOf(
    [seen("update heartbeats", 0)],
    sample(...job(506)),
    sample(...job(50), seen("delete old", 60)),
  );
  expect(found?.steps.map(({ name, isPoll }) => (isPoll ? `poll: ${name}` : name))).toEqual([
    "poll: update jobs",
    "select payouts",
    "insert payouts",
    "commit of payouts",
  ]);
  expect(found?.commits.map(({ name }) => name)).toEqual(["commit of orders"]);
  expect(found?.delayMs).toBe(500);
});

test("a handler that only completes its key after the response has no work", () => {
  const tail = sample(
    seen("update keys", 11, { process: 0, hasKey: true }),
    seen("commit of keys", 12, { process: 0 }),
  );
  expect(patternOf([], tail, tail)).toBeNull();
  expect(patternOf([], sample(), sample())).toBeNull();
});

test("a call after the response is work, even without a statement", () => {
  const called = { ...sample(), calledAt: 210 };
  expect(patternOf([], called, called)).toMatchObject({ steps: [], delayMs: 200 });
});

test("a second worker that takes the same job adds no step", () => {
  const job = (process: number) =>
    ["select jobs", "insert mails", "commit of mails"].map((name) => seen(name, 20, { process }));
  const both = sample(...job(WORKER), ...job(WORKER + 1));
  expect(patternOf([], both, both)?.steps.map(({ name }) => name)).toEqual(job(WORKER).map(({ name }) => name));
});
