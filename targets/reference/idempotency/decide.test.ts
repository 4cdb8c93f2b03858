import { expect, test } from "vitest";
import { type Decision, decide } from "./decide.ts";
import type { KeyRecord } from "./record.ts";

/**
 * The state, the lease left in ms, whether the retention is over, and whether the request is the same; then the
 * decision.
 */
const table: [KeyRecord["state"], number, boolean, boolean, Decision][] = [
  ["in_progress", 500, false, true, "conflict"],
  ["in_progress", 500, false, false, "mismatch"],
  ["in_progress", 0.5, false, true, "conflict"],
  // At zero the lease is over, so a client that waited exactly as long as it was told can take over.
  ["in_progress", 0, false, true, "take-over"],
  ["in_progress", -500, false, true, "take-over"],
  ["in_progress", -500, false, false, "mismatch"],
  // A live claim outlives its retention, and a dead one does not.
  ["in_progress", 500, true, true, "conflict"],
  ["in_progress", 500, true, false, "mismatch"],
  ["in_progress", -500, true, true, "take-over"],
  ["in_progress", -500, true, false, "take-over"],
  // After the holder has finished, the rest of its lease does not matter.
  ["completed", 500, false, true, "replay"],
  ["completed", 500, false, false, "mismatch"],
  ["completed", -500, false, true, "replay"],
  ["completed", -500, false, false, "mismatch"],
  ["completed", 500, true, true, "take-over"],
  ["completed", -500, true, false, "take-over"],
  ["failed_retryable", 500, false, true, "take-over"],
  ["failed_retryable", 500, false, false, "mismatch"],
  ["failed_retryable", -500, false, true, "take-over"],
  ["failed_retryable", -500, false, false, "mismatch"],
  ["failed_retryable", 500, true, true, "take-over"],
  ["failed_retryable", -500, true, false, "take-over"],
];

test.each(table)("%s, %d ms of lease left, retention over: %s, same request: %s → %s", (...row) => {
  const [state, leaseLeftMs, isExpired, isSame, decision] = row;
  const record: KeyRecord = { requestHash: "hash", state, fencingToken: "1", leaseLeftMs, isExpired, answer: null };
  expect(decide(record, isSame ? "hash" : "other")).toBe(decision);
});

/**
 * The processor may have been called, and the retention is over: the lease left in ms, whether the request is the same,
 * and the decision.
 */
const open: [number, boolean, Decision][] = [
  [500, true, "conflict"],
  [500, false, "mismatch"],
  [-500, true, "take-over"],
  [-500, false, "mismatch"],
];

test.each(open)("outcome unknown, %d ms of lease left, same request: %s → %s", (leaseLeftMs, isSame, decision) => {
  for (const recoveryPoint of ["intent-recorded", "outcome-recorded"] as const) {
    const record: KeyRecord = {
      requestHash: "hash",
      state: "in_progress",
      fencingToken: "1",
      leaseLeftMs,
      isExpired: true,
      answer: null,
      recoveryPoint,
    };
    expect(decide(record, isSame ? "hash" : "other")).toBe(decision);
    // After the key was released, no outcome is unknown.
    expect(decide({ ...record, state: "failed_retryable" }, "other")).toBe("take-over");
  }
});
