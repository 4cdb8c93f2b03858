/**
 * Decides whether missing work after a response is lost. A job that a fault has met may come back after a lease or a retry
 * delay of any length, so only the target file can say when it is too late.
 */
import { natureOf } from "../../model/run/fault-nature.ts";
import type { FaultWindow, History } from "../../model/run/history.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import type { Tally } from "../../model/run/tally.ts";
import { isWorkFault } from "../../model/run/work.ts";
import type { ReferenceUse } from "../evidence/reference-use.ts";
import { endpointOf } from "../evidence/responses.ts";

/**
 * Why missing work is not called lost. `no-limit`: nothing says when it comes back. `store-lost`: its queue may have lost
 * data. `met-again`: it may have met the fault of another operation too, and a library gives up after a few tries.
 */
export type Doubt = "no-limit" | "store-lost" | "met-again";

export interface AwaitedWork {
  readonly why: Doubt;
  readonly sites: readonly string[];
}

/** These only delay a step, so no job fails or loses its worker. */
const DELAYS = ["slow-commit", "slow-worker"];
const STORE_LOSSES = ["store-evicts", "store-restarts", "store-fails-over"];

/** `must`: how many executions were acknowledged. Work that may still come allows any count. */
export function withLateWork(
  history: History,
  use: ReferenceUse,
  must: number,
  tallies: readonly Tally[],
): { readonly tallies: readonly Tally[]; readonly awaited?: AwaitedWork } {
  if (!tallies.some(({ isLate }) => isLate)) return { tallies };
  const [first] = use.attempts;
  if (first === undefined) return { tallies };
  const { hasQueue, pending } = endpointOf(history, first);
  // Only what the request has left somewhere can bring work back.
  if (!hasQueue && !tallies.some(({ isLate, source, least }) => !isLate && source !== "call" && least > 0))
    return { tallies };
  // A job that says it is done cannot come back.
  const missing = tallies.filter(({ isLate, isMain, most, source }) => {
    return isLate && most < must && !(pending !== undefined && isMain && source !== "call");
  });
  const why = missing.length === 0 ? null : doubtAbout(history, use, first.invokedAt);
  if (why === null) return { tallies };
  return {
    tallies: tallies.map((tally) => (missing.includes(tally) ? { ...tally, most: Infinity } : tally)),
    awaited: { why, sites: [...new Set(missing.map(({ site }) => site))] },
  };
}

function doubtAbout(history: History, { operations, attempts }: ReferenceUse, from: number): Doubt | null {
  const { faults, otherFaults, scenario, run } = history;
  const isOwn = ({ operation }: FaultWindow): boolean => operations.some((one) => one.operation === operation);
  const met = [...faults, ...otherFaults].filter(
    (fault) => fault.until >= from && !DELAYS.includes(fault.fault) && (isOwn(fault) || reachesAnyJob(fault)),
  );
  const hasLimit = run.comesBackMs !== undefined && !isUnderLoad(scenario);
  if (faults.some(({ fault }) => isWorkFault(fault))) {
    // A repeat waits for each job before the next fault.
    const isRepeat = from >= (scenario.repeats?.[0]?.at ?? Infinity);
    if (met.some(isOwn) && !hasLimit) return "no-limit";
    return isRepeat || met.every(isOwn) ? null : "met-again";
  }
  if (met.length === 0 && attempts.every(({ attempt }) => attempt.condition !== "fails")) return null;
  if (met.some(({ fault }) => STORE_LOSSES.includes(fault))) return "store-lost";
  return hasLimit ? null : "no-limit";
}

/** A fault that waits for one step of the work takes the first job that comes there. */
function reachesAnyJob({ fault, link, operation }: FaultWindow): boolean {
  if (fault === "worker-error") return true;
  return link !== "client" && (natureOf(fault)?.reach !== "operation" || operation === null);
}
