/**
 * Finds the injected faults that may have affected given attempts, and classifies each as a crash, stall, data loss, or
 * error.
 */
import { type FaultName, natureOf } from "../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import type { Trigger } from "./trigger.ts";

/** Maps each fault to its kind of trigger. Faults that are not listed count as `error`. */
const TRIGGER_OF: Readonly<Record<string, Trigger>> = {
  "kill-replica": "crash",
  "stop-replica": "crash",
  "replica-ended": "crash",
  redeploy: "crash",
  "skewed-clock": "crash",
  "pause-replica": "stall",
  "kill-command": "crash",
  "kill-worker": "crash",
  "pause-worker": "stall",
  "slow-worker": "stall",
  "slow-commit": "stall",
  delay: "stall",
  hang: "stall",
  "held-statement": "stall",
  "database-crash": "store-loss",
  "store-evicts": "store-loss",
  "store-restarts": "store-loss",
  "store-fails-over": "store-loss",
} satisfies Partial<Record<FaultName, Trigger>>;

export function triggerOfFault({ fault }: FaultWindow): Trigger {
  return TRIGGER_OF[fault] ?? "error";
}

/** Returns the faults that were active during an attempt, plus the crashes and data losses between the attempts. */
export function faultsAround(history: History, attempts: readonly Recorded[]): readonly FaultWindow[] {
  return [...history.faults, ...history.otherFaults].filter((fault) => {
    const isOwn = history.faults.includes(fault) && attempts.some((one) => one.attempt.operation === fault.operation);
    if (isOwn) return true;
    const reach = natureOf(fault.fault)?.reach;
    if (reach === "operation" && fault.operation !== null) return false;
    const isEverywhere = reach === "everybody" || fault.replica === null;
    const reached = attempts.filter(({ attempt }) => isEverywhere || attempt.replica === fault.replica);
    if (reached.some((one) => isDuring(fault, one))) return true;
    return (
      destroysState(fault) &&
      reached.length > 0 &&
      attempts.some(({ completedAt }) => completedAt <= fault.from) &&
      attempts.some(({ invokedAt }) => invokedAt >= fault.from)
    );
  });
}

export function destroysState(fault: FaultWindow): boolean {
  return ["crash", "store-loss"].includes(triggerOfFault(fault));
}

export function isDuring({ from, until }: FaultWindow, { invokedAt, completedAt }: Recorded): boolean {
  return from <= completedAt && until >= invokedAt;
}
