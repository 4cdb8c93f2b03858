import { expect, test } from "vitest";
import { linesOf, sketchedHandler } from "../../dev/testing/handler-sketch.ts";
import { jobRaces } from "../trials/columns/at-once/candidates.ts";
import { jobInputTrials, pairTrials, plainRaces } from "../trials/columns/races/candidates.ts";
import { toPlay } from "./planned-trial.ts";
import { burstTrials, conflicts, heldTrials, loopRuleOf, twoJobTrials } from "./route-plans.ts";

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
  expect(linesOf(toPlay(twoJobTrials(job, { ...job, member: "B" })))).toEqual(["before the background write to a"]);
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

test.each([
  ["insert orders, insert jobs, autocommit jobs, update keys, commit orders, job, select orders", true],
  ["insert orders, insert jobs, update keys, commit orders, job, select orders", false],
  ["insert orders, insert jobs, autocommit jobs, update keys, commit orders", false],
])("whether a worker polls between the commits of a request: %s", (steps, polls) => {
  expect(linesOf(jobRaces(sketchedHandler(steps), true)).includes("before the write to keys")).toBe(polls);
});

test("requests that cannot be paused get more plain races, on one replica and on two", () => {
  const [held, unseen] = [sketchedHandler("insert a, commit a"), { member: "A", points: [] }];
  expect(burstTrials(held).map(({ steps }) => steps[0])).toMatchObject([
    { isOneReplica: true },
    { isOneReplica: false },
  ]);
  expect([held, unseen].map((one) => plainRaces(one, one, { records: [], orders: "equal" }).length)).toEqual([1, 8]);
});

test.for([
  ["select a", "select b, update a", true],
  ["lock a", "lock a", true],
  ["select view", "update a", true],
  ["select a", "update view", true],
  ["select a", "update *", true],
  ["select a", "lock a", false],
  ["update a", "select a", false],
] as const)("the step `%s` conflicts with `%s`: %s", ([step, other, expected]) => {
  expect(sketchedHandler(step).points.map((one) => conflicts(one, sketchedHandler(other)))).toEqual([expected]);
});

test.for([
  ["after a call", "call bank, select b", true, "before the read of b"],
  ["before the implicit commit of a contested write", "update a, autocommit a", true, "before the commit of a"],
  [
    "before the first write of a second transaction",
    "insert b, commit b, select c, insert d",
    false,
    "before the write to d",
  ],
  ["right after the last step before the job", "insert b, job, select c", true, "right after the write to b"],
] as const)("a quick run pauses %s", ([, held, trustsNames, line]) => {
  expect(holdsOf(held, "update a", trustsNames)).toContain(line);
});

test.for([
  ["select a", 5, []],
  ["select a", 6, [2, 3, 4]],
  ["select *", 25, []],
] as const)("middle-of-loop spares only the middle of a long loop (`%s`, %i turns)", ([step, turns, spared]) => {
  const { points } = sketchedHandler([...Array(turns).fill(step), "update a"].join(", "));
  expect(points.flatMap((one, at) => (loopRuleOf(one, points) ? at : []))).toEqual(spared);
});

test("two jobs race after each check, also one in a view or a write, but not after a command of their queue", () => {
  const job = sketchedHandler("job, select *, select view, insert a select, select a, call mail");
  expect(linesOf(toPlay(twoJobTrials(job, sketchedHandler("job, update a", "B"))))).toEqual([
    "before the background write to a",
    "before the background read of a",
    "before the background call to mail",
  ]);
});

test.for([{ tables: ["log", "a"] }, { tables: ["log"], unnamed: ["a"] }])(
  "a write to a record counts if it may reach another table (%j)",
  (reach) => {
    const other = { member: "B", points: sketchedHandler("insert log").points.map((one) => ({ ...one, ...reach })) };
    const plans = pairTrials(sketchedHandler("select a, select b"), other, { records: ["log"], orders: "equal" }, true);
    expect(linesOf(plans)).toContain("before the read of b");
  },
);

test("step-apart-from-job spares no pause after a commit that the other job uses", () => {
  const job = sketchedHandler("job, commit a, commit b, update c");
  expect(linesOf(twoJobTrials(job, sketchedHandler("job, select b", "B")))).toEqual([
    "before the background commit of a: step-apart-from-job",
    "before the background commit of b: step-apart-from-job",
    "before the background write to c",
  ]);
});
