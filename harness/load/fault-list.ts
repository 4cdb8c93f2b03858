/** The faults that a load can inject, and what each needs. */

import type { FaultStep, LinkName, NetworkFault } from "../model/run/fault.ts";
import type { RunningTarget } from "../service/running-target.ts";

export const FAULT_IDS = [
  "kill-replica",
  "pause-replica",
  "latency",
  "link-down",
  "reset-after-execution",
  "black-hole-answer",
  "sessions-ended",
  "store-evicts",
  "store-restarts",
  "write-refused",
  "kill-worker",
  "job-write-refused",
  "job-call-failed",
  "call-reply-lost",
] as const;

export type FaultId = (typeof FAULT_IDS)[number];

export interface LoadFault {
  readonly step: FaultStep;
  readonly label: string;
}

const LINKS: Readonly<Record<Extract<FaultId, NetworkFault>, readonly LinkName[]>> = {
  latency: ["database", "client"],
  "link-down": ["database", "client"],
  "reset-after-execution": ["client", "database"],
  // Not on the database link. A connection pool without a timeout would wait forever, which is not an idempotency
  // defect.
  "black-hole-answer": ["client"],
};

const HAPPENS: Readonly<Record<keyof typeof LINKS, string>> = {
  latency: "is slow",
  "link-down": "is down",
  "reset-after-execution": "resets before each response",
  "black-hole-answer": "drops responses",
};

const OF_JOBS = ["kill-worker", "job-write-refused", "job-call-failed"] as const;

export function isOfRedis(id: string): boolean {
  return id === "store-evicts" || id === "store-restarts";
}

export function isOfJobs(id: FaultId): boolean {
  return OF_JOBS.some((one) => one === id);
}

/** Whether the fault waits for a specific write or call. Only the sample requests show whether the target has one. */
export function isAimed(id: FaultId): id is "write-refused" | "call-reply-lost" | (typeof OF_JOBS)[number] {
  return id === "write-refused" || id === "call-reply-lost" || isOfJobs(id);
}

/**
 * The ways to inject a fault at one replica. Empty if this target does not allow the fault, or if it waits for a write
 * or call.
 */
export function waysOf(id: FaultId, { controls, links }: RunningTarget, replica: number): readonly LoadFault[] {
  if (isAimed(id)) return [];
  switch (id) {
    case "kill-replica":
      return controls.kill ? [{ step: { fault: id, replica }, label: `replica ${replica} is killed` }] : [];
    case "pause-replica":
      return controls.pause ? [{ step: { fault: id, replica }, label: `replica ${replica} is paused` }] : [];
    case "sessions-ended":
      return controls.database ? [{ step: { fault: id }, label: "the database ends all sessions" }] : [];
    case "store-evicts":
    case "store-restarts":
      return Object.entries(controls.alone ?? {})
        .filter(([, { store }]) => store?.evict !== undefined)
        .map(([database]) => ({
          step: { fault: id, database },
          label: `${database} ${id === "store-evicts" ? "evicts its keys" : "restarts"}`,
        }));
    default:
      return LINKS[id]
        .filter((link) => links[link] === "there")
        .map((link) => ({
          step: { fault: id, link, replica },
          label: `the ${link} link of replica ${replica} ${HAPPENS[id]}`,
        }));
  }
}

export function usesToxiproxy(id: FaultId): boolean {
  return Object.hasOwn(LINKS, id);
}
