import { describe, expect, test } from "vitest";
import { type Case, playPhase, RUNS_AGAIN } from "./stand-in-route.ts";

describe("held duplicates", () => {
  const own = ["AA @select a", "AA @insert a", "AA @commit a", "AA @commit a isAfter"] as const;
  const [read, write, commit, after] = own;
  const refused = {
    play: { hasRivalEnded: true, end: { responses: [{ reading: "refusal" }, { reading: "success" }] } },
  };
  const job = { steps: "commit a, job, call b", polls: ["poll"] };
  test.for<Case>([
    ["a duplicate comes at each step", {}, own],
    [
      "a duplicate that was turned away gets a third copy before the next effect",
      refused,
      [read, "AAA @insert a", write, commit, "AAA @commit a", after],
    ],
    [
      "a whole run sends the third copy at each pause",
      { ...refused, steps: "select a, call b", isQuick: false },
      [read, "AAA @select a", "AA @call b", "AAA @call b", "AA @select a isAfter", "AA @call b isAfter"],
    ],
    [
      "a success gets a third copy only after a claim",
      { steps: "commit a, select b, call c", play: { hasRivalEnded: true } },
      [commit, "AA @select b", "AAA @call c", "AA @call c isAfter", "rival-cannot-see-step: AA @call c"],
    ],
    [
      "no third copy comes during a job",
      { ...refused, steps: "commit a, job, call b" },
      [commit, "AAA @commit a", "AA @call b", after],
    ],
    ["a duplicate that still waits gets no third copy", { play: { ...refused.play, hasRivalEnded: false } }, own],
    ["a wrong race gets no third copy", { ...refused, review: { level: "failure" } }, own],
    ["no third copy follows a failed race", { ...refused, failed: "duplicate-race" }, own],
    ["a request that may run again gets no third copy", { ...refused, ...RUNS_AGAIN }, own],
    ["a polled job first races its next run", job, ["A @call b", commit, "AA @call b", after]],
    [
      "a shared job leaves the request its races",
      { ...job, triesJob: false },
      [commit, after, "shared-job: A @call b", "shared-job: AA @call b"],
    ],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("held duplicates", { steps: "select a, insert a, commit a", ...sketch })).lines).toEqual(
      lines,
    );
  });
});

test.for([
  [true, ["job-keeps-its-claim: A @update e"]],
  [false, []],
] as const)(
  "a worker meets each call after a commit, and each new claim of its job (quick: %s)",
  async ([isQuick, spared]) => {
    const steps = "call a, commit b, call c, job, select d, update e, autocommit e, select f, call g";
    const { lines } = await playPhase("held duplicates", { steps, isQuick, polls: ["poll"] });
    expect(lines.filter((one) => /\bA @/.test(one))).toEqual([
      "A @select d",
      "A @call c",
      "A @call g",
      ...(isQuick ? [] : ["A @update e"]),
      "A @select f",
      ...spared,
    ]);
  },
);

describe("bursts", () => {
  const two = ["AA isOneReplica", "AA"];
  const eight = [two, two, two, two].flat();
  const crowds = ["AAAAAA isOneReplica", "AAAAAA"];
  const onSqlite = (hasOverlapped: boolean) => ({
    changes: "insert a",
    plays: { isCostly: true },
    run: { trials: [{ kind: "at-once", end: { situation: "at-once", hasOverlapped } }] },
  });
  test.for<Case>([
    ["a request without a held write gets eight rounds", {}, eight],
    ["a request with a held write gets two rounds", { steps: "insert a" }, two],
    ["--quick gives a costly route two rounds", { plays: { isCostly: true } }, two],
    ["--quick gives a route with restarts two rounds", { plays: { restoring: { restarts: true } } }, two],
    [
      "a whole run spares no round",
      { isQuick: false, plays: { isCostly: true, restoring: { restarts: true } } },
      eight,
    ],
    ["no burst follows a failed race", { failed: "duplicate-race" }, []],
    ["if no write can be paused, --quick keeps the largest bursts", onSqlite(true), crowds],
    ["such bursts earn no tick unless they overlap", onSqlite(false), [...crowds, "limit: duplicates that overlap"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("bursts", { steps: "call a", ...sketch })).lines).toEqual(lines);
  });
});
