import { describe, expect, test } from "vitest";
import { stepsOf } from "./scripted-service.ts";
import { type Case, NO_KEY, playPhase, RUNS_AGAIN, type Sketch } from "./stand-in-route.ts";

describe("expired leases", () => {
  const [HELD, BOTH] = ["AA @call bank pauseMs=600000", "commit keys, call bank, job, commit jobs, call mail"];
  const paused = (ms = 600_000) => [`AA @call bank pauseMs=${ms}`, `AA @call bank pauseMs=${ms} thenFails`];
  const forgets = (ms: number, reply = "201 insert orders"): Sketch => ({
    serve: ({ ageMs }) => (ageMs < ms ? "201" : reply),
  });
  test.for<Case>([
    ["the holder resumes or fails after the longest pause", {}, paused()],
    ["an event has a lease too", { request: { onceBy: "event", key: undefined } }, paused()],
    [
      "the holder ends just before each write of a takeover",
      { takeover: "update a, delete b, job, update c" },
      [...paused(), `${HELD} otherWaitsAt=a?`, `${HELD} otherWaitsAt=b?`],
    ],
    ["no late takeover follows a failure", { takeover: "update a", failed: "lease" }, paused()],
    ["a lock without a key expires too", { ...NO_KEY, ...RUNS_AGAIN, ...forgets(0), takeover: "update a" }, [HELD]],
    ["the pause ends before the key is forgotten", forgets(100_000), paused(65_000)],
    [
      "a repeat without a surplus has not forgotten its key",
      { ...forgets(0), review: { hasSurplus: false } },
      paused(),
    ],
    ["the pause ends before the response changes", forgets(100_000, "500"), paused(65_000)],
    ["the pause outlasts a promised lease", { ...forgets(100_000), contract: { leaseMs: 90_000 } }, paused(91_000)],
    ["the target file sets the pause", { settings: { pauseMs: 900_000 } }, paused(900_000)],
    ["a key that is forgotten soon stays open", forgets(1), ["limit: an expired lease of the request"]],
    [
      "the job of a queue stays open beside the trials of its request",
      { steps: BOTH, gate: { hasQueue: true } },
      [...paused(), "limit: an expired lease of the job"],
    ],
    [
      "both leases may stay open",
      { steps: BOTH, gate: { hasQueue: true }, ...forgets(1) },
      ["limit: an expired lease of the request", "limit: an expired lease of the job"],
    ],
    [
      "a job is paused even if its request has no claim",
      { steps: "job, commit jobs, call mail" },
      ["A @call mail pauseMs=600000"],
    ],
    [
      "a shared job is spared",
      { steps: BOTH, triesJob: false },
      [...paused(), "shared-job: A @call mail pauseMs=600000"],
    ],
    [
      "a read is spared only if no play changes its table",
      {
        ...NO_KEY,
        steps: "commit keys, call bank, select totals, select prices, commit a",
        changes: "update public.totals",
      },
      [
        HELD,
        "AA @select totals pauseMs=600000",
        "AA @commit a pauseMs=600000",
        "unaffected-read: AA @select prices pauseMs=600000",
      ],
    ],
    [
      "the lock of a claim ends with each commit",
      { ...NO_KEY, steps: "insert keys, commit keys, update keys, commit keys, call bank" },
      ["AA @update keys pauseMs=600000", HELD],
    ],
    ["one transaction has no lease", { steps: "insert a, commit a" }, ["no-claim: an expired lease"]],
    [
      "an unobserved claim may precede a call",
      { steps: "call bank", changes: "insert a, call bank" },
      ["limit: an expired lease"],
    ],
    ["an unobserved store stays open", { steps: "" }, ["limit: an expired lease"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("expired leases", { steps: "commit keys, call bank", ...sketch })).lines).toEqual(lines);
  });
});

describe("a stalled recovery", () => {
  /** The request fails, and its job then takes the steps of `recovery`. */
  const recovering = (poll: string, recovery: string): Sketch => ({
    steps: "commit keys, insert orders, commit orders",
    serve: ({ nth }) => (nth === 1 ? "500" : "201"),
    target: { polls: { size: 1, statementsOn: () => [poll], wrote: () => undefined } },
    gate: { observed: Object.assign([...stepsOf(`job, ${recovery}`)], { push: () => 0 }), reset: () => undefined },
  });
  const TAKEOVER = "commit keys, insert orders, commit orders";
  test.for<Case>([
    [
      "a job that takes over the key pauses before its effect",
      recovering("select keys", TAKEOVER),
      ["AA @insert orders pauseMs=600000 failsFirstAt=orders"],
    ],
    ["a job that works in one transaction has no lease", recovering("select keys", "insert orders, commit orders"), []],
    ["a cleanup recovers nothing", recovering("delete from keys", TAKEOVER), []],
  ])("%s", async ([, sketch, lines]) => {
    const { lines: all } = await playPhase("expired leases", sketch);
    expect(all.filter((line) => line.includes("failsFirstAt"))).toEqual(lines);
  });
});

const blocks = (ms: number): Sketch => ({
  steps: "insert keys, commit keys, select a, call bank",
  serve: ({ ageMs }) => (ageMs < ms ? "503" : "201"),
});

describe("abandoned keys", () => {
  const [kill, open] = [["kill @call bank patienceMs=31000"], ["limit: a retry after the promised lease"]];
  test.for<Case>([
    ["a key that outlasts its promised lease gets a kill", {}, kill],
    ["a key that is never free gets one too", blocks(Infinity), kill],
    ["a key that is free in time needs none", blocks(30_000), []],
    ["a lease without a promise is only measured", { contract: {} }, []],
    ["the promise stays open for a state in memory", { plays: { losesMemory: true } }, open],
    ["the promise stays open without an observed commit", { steps: "call bank" }, open],
    ["the promise stays open if the claim is not reached", { gate: { arm: () => undefined } }, open],
  ])("%s", async ([, sketch, lines]) => {
    expect(
      (await playPhase("abandoned keys", { ...blocks(32_000), contract: { leaseMs: 30_000 }, ...sketch })).lines,
    ).toEqual(lines);
  });
});

test.for([
  [0, "free at once after a crash"],
  [25_000, "≤ 30 s"],
  [Infinity, "no end seen"],
] as const)("a lease of %d ms is reported as %s", async ([ms, got]) => {
  const { run } = await playPhase("abandoned keys", blocks(ms));
  expect(run.facts.keyLife?.checks).toEqual({ "expired-lease": { got } });
});
