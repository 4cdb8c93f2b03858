import { expect, test } from "vitest";
import { linesOf, sketchedHandler } from "../../dev/testing/handler-sketch.ts";
import { jobRaces } from "../trials/columns/at-once/candidates.ts";
import { jobInputTrials, plainRaces } from "../trials/columns/races/candidates.ts";
import { toPlay } from "./planned-trial.ts";
import { burstTrials, heldTrials, twoJobTrials } from "./route-plans.ts";

const holdsOf = (held: string, other: string, trustsNames = false) =>
  linesOf(heldTrials(sketchedHandler(held), sketchedHandler(other, "B"), true, { trustsNames }));

test("rival-cannot-see-step spares no pause after a conflict, before a first write, or before a commit", () => {
  expect(holdsOf("select a, select b, insert c, insert d, commit d", "update a, commit a")).toEqual([
    "before the read of b",
    "before the read of a: rival-cannot-see-step",
    "before the write to c",
    "before the write to d: rival-cannot-see-step",
    "before the commit of d",
    "right after the commit of d",
  ]);
});

test("a write with a check of its own is paused before its implicit commit", () => {
  expect(holdsOf("insert a select, autocommit a", "insert b", true)).toContain("before the commit of a");
  expect(holdsOf("insert a, autocommit a", "insert b", true)).toContain(
    "before the commit of a: rival-cannot-see-step",
  );
});

test("a duplicate also comes before the first step, and a full run pauses after each one", () => {
  const handler = sketchedHandler("select a, call bank");
  expect(linesOf(heldTrials(handler, handler, false))).toEqual([
    "before the read of a",
    "before the call to bank",
    "right after the read of a",
    "right after the call to bank",
  ]);
});

test("a job is paused after each read of what its rival writes", () => {
  const job = sketchedHandler("insert q, commit q, job, select b, select a, update a, commit a");
  expect(linesOf(twoJobTrials(job, { ...job, member: "B" }))).toEqual(["before the background write to a"]);
  expect(linesOf(toPlay(jobInputTrials(job, sketchedHandler("update b", "B"))))).toEqual([
    "before the background read of b",
    "before the background read of a",
  ]);
});

test("job-keeps-its-claim spares no pause at the start of a job, at a call, or after a commit", () => {
  const job = sketchedHandler("insert q, commit q, job, update q, commit q, select a, select b, call mail");
  expect(linesOf(jobRaces(job, true))).toEqual([
    "before the background write to q",
    "before the background call to mail",
    "before the second background commit of q: job-keeps-its-claim",
    "before the background read of a",
    "before the background read of b: job-keeps-its-claim",
  ]);
  expect(toPlay(jobRaces(job, false))).toHaveLength(5);
});

test("requests that cannot be paused get more plain races, on one replica and on two", () => {
  const [held, unseen] = [sketchedHandler("insert a, commit a"), { member: "A", points: [] }];
  expect(burstTrials(held).map(({ steps }) => steps[0])).toMatchObject([
    { isOneReplica: true },
    { isOneReplica: false },
  ]);
  expect([held, unseen].map((one) => plainRaces(one, one, { records: [], orders: "equal" }).length)).toEqual([1, 8]);
});
