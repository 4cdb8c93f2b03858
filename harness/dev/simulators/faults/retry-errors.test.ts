import { describe, expect, test } from "vitest";
import { type Case, NO_KEY, playPhase, RUNS_AGAIN, type Sketch } from "./stand-in-route.ts";

/** Builds a service whose first request fails, and whose key then blocks each retry for `leaseMs`. */
const leased = (leaseMs: number, retry: string): Sketch => ({
  serve: ({ nth, ageMs }) =>
    nth === 1 ? "500 insert first, lookup first" : ageMs < leaseMs ? "503 select keys" : `201 ${retry}`,
});

describe("errors in a retry", () => {
  const both = ["insert", "select"].map((verb) => `A > write-refused @${verb} keys expects=[A]`);
  test.for<Case>([
    ["each read and write of the retry fails", {}, both],
    ["the retry of an event fails too", { request: { onceBy: "event", key: undefined } }, both],
    ["a request without a key has no retry", NO_KEY, []],
    ["they stay open after a failed repeat", { failed: "repeat" }, ["limit: an error in a retry"]],
  ])("%s", async ([, sketch, lines]) => {
    expect(
      (
        await playPhase("errors in a retry", {
          ...leased(0, "insert keys, select keys, commit keys, job, update a"),
          ...sketch,
        })
      ).lines,
    ).toEqual(lines);
  });
});

describe("retries at once after an error", () => {
  const races = (...steps: string[]) => steps.map((one) => `call-failed @call bank > AA @${one}`);
  test.for<Case>([
    [
      "two retries meet in both timings at each write of the takeover, and at the effect",
      leased(0, "delete keys, update keys, call bank"),
      races("delete keys", "delete keys untilPassed", "update keys", "update keys untilPassed", "call bank"),
    ],
    ["they wait for a short lease", leased(60_000, "select keys, call bank"), races("call bank agedMs=65000")],
    ["they wait for a long lease", leased(300_000, "call bank"), races("call bank agedMs=600000")],
    [
      "a worker may take an expired key first",
      { ...leased(60_000, "call bank"), polls: ["poll"] },
      races("call bank agedMs=65000?"),
    ],
    [
      "a takeover without a wait must be reached",
      { ...leased(0, "update keys"), polls: ["poll"] },
      races("update keys", "update keys untilPassed"),
    ],
    [
      "a write may be the effect of an event",
      { ...leased(1, "insert a"), steps: "insert a", request: { onceBy: "event", key: undefined } },
      ["write-refused @insert a > AA @insert a agedMs=65000"],
    ],
    [
      "a takeover whose retry fails is raced too",
      { serve: () => "500 update keys" },
      races("update keys", "update keys untilPassed"),
    ],
    ["a retry that runs like a first request needs no race", leased(0, "call bank"), []],
    ["a request without a key needs none", { ...leased(1, "call bank"), ...NO_KEY }, []],
    ["they stay open after a failed race", { failed: "duplicate-race" }, ["limit: two retries at once"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("retries at once after an error", { steps: "call bank", ...sketch })).lines).toEqual(lines);
  });
});

describe("lookups after an error", () => {
  const running = {
    dependencies: { log: { calls: ["created", "read"].map((result) => ({ dependency: "", result })) } },
  };
  const line = (call: string, lookup: string, agedMs = 65_000) =>
    `reply-lost @call ${call} > call-failed @lookup ${lookup} agedMs=${agedMs}`;
  const twoUsers = (replies = ["500", "201 lookup x"]) => ({ serve: () => replies.shift() ?? "201 insert orders" });
  test.for<Case>([
    [
      "each lookup fails after each call",
      { steps: "call a, call a, call b, job, call c", ...leased(1, "lookup x, select keys, lookup y, job, lookup z") },
      [line("a", "x"), line("a", "y"), line("b", "x"), line("b", "y")],
    ],
    ["the lookup waits for a long lease", leased(300_000, "lookup x"), [line("a", "x", 600_000)]],
    ["a worker may look up first", { polls: ["poll"] }, [`${line("a", "x")}?`]],
    ["a request without a key gets them too", NO_KEY, [line("a", "x")]],
    ["a request that may run again gets none", RUNS_AGAIN, []],
    ["a provider that nobody asks gets none", { running: {} }, []],
    [
      "the call of another user with the same key fails",
      twoUsers(),
      [line("a", "x"), "other call-failed @call a after=A"],
    ],
    [
      "users who share their keys get no such trial",
      { ...twoUsers(), contract: { scope: { caller: ["shared"] } } },
      [line("a", "x")],
    ],
  ])("%s", async ([, sketch, lines]) => {
    expect(
      (await playPhase("lookups after an error", { steps: "call a", running, ...leased(1, "lookup x"), ...sketch }))
        .lines,
    ).toEqual(lines);
  });
});
