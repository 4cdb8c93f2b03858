import { expect, test } from "vitest";
import { type Decision, decide } from "../idempotency/decide.ts";
import type { KeyRecord } from "../idempotency/record.ts";

/** The columns: state, remaining lease in ms, whether the key has expired, whether the request is equal, decision. */
const table: [KeyRecord["state"], number, boolean, boolean, Decision][] = [
  ["in_progress", 500, false, true, "conflict"],
  ["in_progress", 500, false, false, "mismatch"],
  ["in_progress", 0.5, false, true, "conflict"],
  // At zero the lease is over, so a client that waited exactly as long as it was told can take over.
  ["in_progress", 0, false, true, "take-over"],
  ["in_progress", -500, false, true, "take-over"],
  ["in_progress", -500, false, false, "mismatch"],
  // After the retention, a claim counts only while its lease is valid.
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
 * Cases where the key has expired, but the processor may have been called. The columns: remaining lease in ms, whether
 * the request is equal, decision.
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
    // A released key has no call with an unknown outcome, so another request may take it over.
    expect(decide({ ...record, state: "failed_retryable" }, "other")).toBe("take-over");
  }
});
