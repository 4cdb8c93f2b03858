/**
 * Lists the symptoms that each fault can cause. The judge uses only this table to excuse an attempt. A new fault does
 * not compile without its entry, and an unknown fault excuses nothing.
 */
import type { Aftermath, FaultStep, InterleavingFault } from "./fault.ts";
import type { FaultWindow } from "./history.ts";
import { UNCOUNTED_CONNECTIONS } from "./tolerances.ts";

export type FaultName = FaultStep["fault"] | InterleavingFault | Aftermath;

export interface FaultNature {
  /**
   * Which requests the fault can affect:
   * - `operation`: only the operation that triggers the fault.
   * - `replica`: requests to the fault's replica, and keys that were in use there when the fault fired. The replica may
   *   hold locks that other requests wait for.
   * - `everybody`: any request while the fault is active.
   */
  readonly reach: "operation" | "replica" | "everybody";
  /** The fault is instantaneous. It affects later requests only through the keys that it leaves behind. */
  readonly firesOnce: boolean;
  /** The client can be left without a response, although the request was executed. */
  readonly losesResponses: boolean;
  /** The fault can end or pause the request that claimed a key. The key then stays claimed until its lease expires. */
  readonly removesHolder: boolean;
  /**
   * The fault closes database connections. A later request may get a dead one from the pool and fail with a server
   * error.
   */
  readonly cutsConnections: boolean;
  /** The fault can pause a request inside a transaction, so requests outside `reach` may wait for its locks. */
  readonly keepsLocks: boolean;
  /** Concurrent requests can also cause this fault, so its harm can appear in a scenario that injects nothing. */
  readonly occursByItself?: true;
}

const OPERATION: FaultNature = {
  reach: "operation",
  firesOnce: true,
  losesResponses: false,
  removesHolder: true,
  cutsConnections: false,
  keepsLocks: true,
};
const REPLICA: FaultNature = { ...OPERATION, reach: "replica", losesResponses: true, keepsLocks: false };
const DATABASE: FaultNature = {
  reach: "everybody",
  firesOnce: false,
  losesResponses: false,
  removesHolder: true,
  cutsConnections: false,
  keepsLocks: false,
};
/**
 * Network faults affect a link of one replica. The function `cutsConnections` checks whether they close database
 * connections, because that depends on the link.
 */
const LINK: FaultNature = { ...DATABASE, reach: "replica", keepsLocks: true };
const LOSSY_LINK: FaultNature = { ...LINK, losesResponses: true };

export const FAULT_NATURES: Readonly<Record<FaultName, FaultNature>> = {
  delay: OPERATION,
  throw: { ...OPERATION, removesHolder: false, keepsLocks: false },
  hang: OPERATION,
  processor: { ...OPERATION, firesOnce: false, removesHolder: false },
  "lost-holder": { ...OPERATION, cutsConnections: true },
  "held-statement": { ...OPERATION, removesHolder: false },
  "pause-replica": { ...REPLICA, keepsLocks: true },
  "kill-replica": REPLICA,
  "kill-command": REPLICA,
  "slow-commit": OPERATION,
  "commit-refused": { ...OPERATION, removesHolder: false, keepsLocks: false },
  "slow-worker": OPERATION,
  "worker-error": { ...OPERATION, removesHolder: false, keepsLocks: false },
  "kill-worker": REPLICA,
  "pause-worker": { ...REPLICA, keepsLocks: true },
  "stop-replica": REPLICA,
  "replica-ended": REPLICA,
  redeploy: REPLICA,
  "skewed-clock": REPLICA,
  "write-refused": DATABASE,
  "sessions-ended": { ...DATABASE, cutsConnections: true },
  "database-crash": { ...DATABASE, cutsConnections: true },
  "serialization-failure": DATABASE,
  deadlock: { ...DATABASE, occursByItself: true },
  "statement-timeout": DATABASE,
  "connections-exhausted": DATABASE,
  "reply-lost": { ...DATABASE, cutsConnections: true },
  "store-evicts": DATABASE,
  "store-restarts": { ...DATABASE, cutsConnections: true },
  "store-fails-over": { ...DATABASE, cutsConnections: true },
  undisturbed: LINK,
  latency: LINK,
  bandwidth: LINK,
  slicer: LINK,
  "slow-close": LINK,
  "reset-before-arrival": LOSSY_LINK,
  "reset-after-execution": LOSSY_LINK,
  "truncated-answer": LOSSY_LINK,
  "black-hole-request": LOSSY_LINK,
  "black-hole-answer": LOSSY_LINK,
  "link-down": LOSSY_LINK,
};

/** Null for a fault that this release does not know. */
export function natureOf(fault: string): FaultNature | null {
  return Object.hasOwn(FAULT_NATURES, fault) ? FAULT_NATURES[fault as FaultName] : null;
}

/**
 * Whether the fault closes connections to the store. A network fault does so if it loses data on the link to the
 * database.
 */
export function cutsConnections({
  fault,
  link,
  connections,
}: Pick<FaultWindow, "fault" | "link" | "connections">): boolean {
  if (connections !== undefined) return true;
  const nature = natureOf(fault);
  return nature !== null && (link === null ? nature.cutsConnections : link === "database" && nature.losesResponses);
}

/** Whether the fault pauses a replica or a request until it is healed. */
export function isFreeze({ fault }: { readonly fault: string }): boolean {
  return fault === "pause-replica" || fault === "hang";
}

/** The maximum number of the replica's connections that the fault has cut. */
export function connectionsOf(cut: FaultWindow, replica: number): number {
  if (cut.connections !== undefined) return cut.connections[replica] ?? 0;
  // This fault cuts only the connection of one request.
  if (cut.fault === "lost-holder") return cut.replica === replica ? 1 : 0;
  return cut.link === null || cut.replica === null || cut.replica === replica ? UNCOUNTED_CONNECTIONS : 0;
}

/** The faults that can make a store lose acknowledged writes. */
export const STORE_LOSSES: readonly string[] = ["store-evicts", "store-restarts", "store-fails-over"];
