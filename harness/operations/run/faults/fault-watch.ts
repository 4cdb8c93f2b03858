/** Watches cut connections and lock waits while a fault is active, and ends a freeze that lasts too long. */
import type { FaultStep } from "../../../model/run/fault.ts";
import { cutsConnections, FAULT_NATURES, isFreeze } from "../../../model/run/fault-nature.ts";
import { FREEZE_LEASES, FREEZE_MS, RESOLVE_MARGIN_MS } from "../../../model/run/tolerances.ts";
import type { Stage } from "../stage.ts";
import { countConnections } from "./cut-connections.ts";
import type { LockWatch } from "./lock-watch.ts";

interface Parts {
  readonly stage: Stage;
  readonly id: string;
  readonly step: FaultStep;
  readonly locks: LockWatch;
}

/**
 * Call this function before injecting the fault. The returned function stops watching and gives the number of cut
 * connections per replica, if the fault cuts any.
 */
export function watchFault(
  { stage, id, step, locks }: Parts,
  replica: number | null,
  thaw: () => void,
): () => readonly number[] | undefined {
  const { contract } = stage.target;
  const leaseMs = contract.leaseMs === "undocumented" ? 0 : contract.leaseMs;
  const link = "link" in step ? step.link : null;
  const endCount = cutsConnections({ fault: step.fault, link })
    ? countConnections(stage.running, link === null ? null : replica)
    : undefined;
  const limit = isFreeze(step) ? setTimeout(thaw, FREEZE_MS + FREEZE_LEASES * leaseMs).unref() : undefined;
  // End the freeze once its lock has blocked other sessions for longer than the lease. Continuing would only cause more
  // timeouts.
  const onBlock = (ms: number): void => {
    if (isFreeze(step) && ms > leaseMs + RESOLVE_MARGIN_MS) thaw();
  };
  const canBlock = FAULT_NATURES[step.fault].keepsLocks && link !== "client";
  const endLocks = canBlock ? locks.watch({ id, replica, onBlock }) : undefined;
  return () => {
    clearTimeout(limit);
    endLocks?.();
    return endCount?.();
  };
}
