/** Decides what happens to an attempt whose key has a record. */
import type { KeyRecord } from "./record.ts";

export type Decision = "replay" | "conflict" | "mismatch" | "take-over";

export function decide(record: KeyRecord, requestHash: string): Decision {
  const isInProgress = record.state === "in_progress";
  const isLive = isInProgress && record.leaseLeftMs > 0;
  // The processor may have been called, so this operation must be finished, however old it is.
  const mustBeFinished = isInProgress && (record.recoveryPoint ?? "claimed") !== "claimed";
  if (record.isExpired && !isLive && !mustBeFinished) return "take-over";
  if (record.requestHash !== requestHash) return "mismatch";
  if (record.state === "completed") return "replay";
  return isLive ? "conflict" : "take-over";
}
