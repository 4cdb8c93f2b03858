import { expect, test } from "vitest";
import type { Report } from "../../report/report.ts";
import type { Fate, LivePlace } from "./live-plant.ts";
import { type LiveRun, outcomeOf } from "./live-reaction.ts";

const ORDERS: LivePlace = { verb: "insert", name: "orders" };
const SUCCESS_AT_MS = 10;

/** Builds a run with one operation. `fates` says what happened to its insert at each time, in milliseconds. */
function runOf(fates: Readonly<Record<number, Fate>>, report: object = {}): LiveRun {
  const entries = Object.entries(fates).map(([atMs, fate]) => ({ place: ORDERS, fate, atMs: Number(atMs) }));
  const operation = { endpoint: "pay", attempts: ["race#1"], acknowledgedAtMs: SUCCESS_AT_MS, entries };
  return {
    evidence: { operations: [operation], fired: entries.filter(({ fate }) => fate !== "kept").length, chances: [] },
    report: {
      verdict: "pass",
      ending: "done",
      reasons: [],
      scenarios: [],
      invariants: [],
      ...report,
    } as unknown as Report,
  };
}

function failure(harm: string, attempt = "race#1"): object {
  const violation = { invariant: "some-invariant", scenario: "race", harm, attempts: [attempt] };
  return { verdict: "fail", invariants: [{ violations: [violation] }] };
}

const CLEAN = runOf({ 1: "kept" });

test.each<[string, LiveRun, string | null]>([
  ["a defect that never fired is not planted", runOf({ 1: "kept" }, failure("lost")), null],
  ["a loss that the service repairs before its success is not planted", runOf({ 1: "undone", 2: "kept" }), null],
  ["a loss that a retry repairs after the success is planted", runOf({ 1: "undone", 20: "kept" }), "passes"],
  ["a hidden row without a second write is not planted", runOf({ 1: "kept", 20: "hidden" }), null],
  ["a hidden row with a second write is planted", runOf({ 1: "kept", 20: "hidden", 21: "kept" }), "passes"],
  [
    "a lost write that leads to two others is planted",
    runOf({ 1: "undone", 2: "kept", 3: "kept" }, failure("twice")),
    "fails",
  ],
  ["the harm of the harmed operation counts", runOf({ 1: "repeated" }, failure("twice")), "fails"],
  ["the harm of another operation does not count", runOf({ 1: "repeated" }, failure("twice", "race#2")), "passes"],
  ["another harm does not count", runOf({ 1: "undone" }, failure("stuck")), "passes"],
  ["a question about the place counts", runOf({ 1: "undone" }, { weakEvidence: [{ name: "orders" }] }), "asks"],
  [
    "a question about another place does not count",
    runOf({ 1: "undone" }, { weakEvidence: [{ name: "log" }] }),
    "passes",
  ],
  ["a run that ended early is not judged", runOf({ 1: "undone" }, { ending: "target-lost" }), null],
])("%s", (_, run, reaction) => {
  expect(outcomeOf(run, CLEAN).reaction).toBe(reaction);
});

test("a lost record of a key is found by any harm of its operation", () => {
  const clean = runOf({ 1: "kept" }, { watched: { footprints: [{ name: ORDERS.name, role: "key record" }] } });
  expect(outcomeOf(runOf({ 1: "undone" }, failure("stuck")), clean).reaction).toBe("fails");
  expect(outcomeOf(runOf({ 1: "undone" }, failure("stuck", "race#2")), clean).reaction).toBe("passes");
});

test("a hidden row harms no table that clean operations write a varying number of times", () => {
  const operations = [CLEAN, runOf({ 1: "kept", 2: "kept" })].flatMap(({ evidence }) => evidence.operations);
  const run = runOf({ 1: "hidden", 2: "kept", 3: "kept", 4: "kept" });
  expect(outcomeOf(run, { ...CLEAN, evidence: { ...CLEAN.evidence, operations } }).reaction).toBeNull();
});

test("a failure without a defect is named", () => {
  expect(outcomeOf(runOf({ 1: "kept" }, failure("lost")), CLEAN).note).toBe(
    "it never fired, but the verdict is fail, for some-invariant",
  );
});

test("a failure that the clean run has too does not count", () => {
  const clean = runOf({ 1: "kept" }, failure("lost"));
  expect(outcomeOf(runOf({ 1: "undone" }, failure("lost")), clean).reaction).toBe("passes");
});
