import { expect, test } from "vitest";
import { RivalJob } from "./rival-job.ts";

test.for([
  ["a job that waits ends the pause soon", 0, [], 0, 1_400],
  ["a slow poll comes during the pause", 2_000, [], 0, 2_300],
  ["each new statement extends the pause", 0, [1_000, 2_000], 0, 3_400],
  ["a job may be as silent as in a clean play", 0, [500], 2_000, 2_600],
] as const)("%s", ([, periodMs, sentAt, silenceMs, endsAt]) => {
  const job = new RivalJob(0, periodMs);
  const times = Array.from({ length: 50 }, (_, at) => 100 * at);
  expect(times.find((now) => job.hasStopped(now, sentAt.filter((at) => at <= now).length, silenceMs))).toBe(endsAt);
});
