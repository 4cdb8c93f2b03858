import { expect, test } from "vitest";
import type { Scenario } from "../../model/run/scenario.ts";
import { FaultyQueue, rankOf, rankOfWork, roleWithJobs } from "./faulty-queue.ts";
import type { Stage } from "./stage.ts";

const inJob = { usesStoreProxy: true, usesWork: true };
const SCENARIOS = Object.entries({
  crash: {},
  "interleavings-1": { usesStoreProxy: true },
  "interleavings-2": { usesStoreProxy: true },
  "interleavings-3": { usesStoreProxy: true },
  "kill-worker": inJob,
  "fail-job": inJob,
  "pause-worker": { ...inJob, isLong: true },
}).map(
  ([id, facts]): Scenario => ({
    id,
    title: id,
    requirement: "",
    exercises: [],
    plan: () => [],
    faulty: true,
    ...facts,
  }),
);

test("while one environment learns the jobs, the others run scenarios that need no lesson", async () => {
  let isLearned = false;
  const rank = (one: Scenario): number => (one.usesWork ? rankOfWork(one, true, false) : rankOf(one));
  const queue = new FaultyQueue(SCENARIOS, rank, () => false);
  const laneAt = (fromLast: number) => {
    const stage = { name: `faulty-${3 - fromLast}`, running: {} } as Stage;
    const progress = { step: () => undefined, scenario: () => undefined };
    const role = roleWithJobs(fromLast, () => isLearned);
    const turns = queue.turnsOf(stage, progress, role)[Symbol.asyncIterator]();
    return async () => (await turns.next()).value?.scenario.id;
  };
  const [learner, second, third] = [laneAt(0), laneAt(1), laneAt(2)];
  expect([await learner(), await second(), await third()]).toEqual([
    "pause-worker",
    "interleavings-1",
    "interleavings-2",
  ]);
  isLearned = true;
  expect(await second()).toBe("kill-worker");
  expect([await third(), await third(), await third(), await second()]).toEqual([
    "interleavings-3",
    "crash",
    undefined,
    "fail-job",
  ]);
});
