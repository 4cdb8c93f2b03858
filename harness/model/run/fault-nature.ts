/**
 * What each fault can explain. The judge excuses an attempt only by this table. A new fault does not compile without
 * its entry, and a fault of an unknown name excuses nothing.
 */
import type { Aftermath, FaultStep, InterleavingFault } from "./fault.ts";
import type { FaultWindow } from "./history.ts";
import { UNCOUNTED_CONNECTIONS } from "./tolerances.ts";

export type FaultName = FaultStep["fault"] | InterleavingFault | Aftermath;

export interface FaultNature {
  /**
   * Which requests it can affect. `operation`: only the operation at which it is placed. `replica`: requests that go
   * through its replica, and keys that were in use there when it fired, because the replica may hold locks that others
   * wait for. `everybody`: any request while it is active.
   */
  readonly reach: "operation" | "replica" | "everybody";
  /** It fires at one moment. It affects later requests only through the keys that it left behind. */
  readonly firesOnce: boolean;
  /** The client can be left without a response, although the request was executed. */
  readonly losesResponses: boolean;
  /** The request that holds a key is gone or paused, so the key stays claimed until its lease ends. */
  readonly removesHolder: boolean;
  /** Connections to the database end. A pool may hand out a dead one later, which costs that request a server error. */
  readonly cutsConnections: boolean;
  /** It can pause a request inside a transaction, so that requests beyond its reach wait for that request's locks. */
  readonly keepsLocks: boolean;
  /** Concurrent requests bring it about too, so its harm can appear in a scenario that injects nothing. */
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
/** A link belongs to one replica. Whether database connections end depends on which link it is. */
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

/** A fault of a link cuts store connections if the link leads to the database and loses data. */
export function cutsConnections({
  fault,
  link,
  connections,
}: Pick<FaultWindow, "fault" | "link" | "connections">): boolean {
  if (connections !== undefined) return true;
  const nature = natureOf(fault);
  return nature !== null && (link === null ? nature.cutsConnections : link === "database" && nature.losesResponses);
}

/** It stops a replica or a request until it is healed. */
export function isFreeze({ fault }: { readonly fault: string }): boolean {
  return fault === "pause-replica" || fault === "hang";
}

/** How many connections of the replica such a fault has cut, at most. */
export function connectionsOf(cut: FaultWindow, replica: number): number {
  if (cut.connections !== undefined) return cut.connections[replica] ?? 0;
  // Only the connection of that request was cut.
  if (cut.fault === "lost-holder") return cut.replica === replica ? 1 : 0;
  return cut.link === null || cut.replica === null || cut.replica === replica ? UNCOUNTED_CONNECTIONS : 0;
}

/** After these faults, a store may lack what it had acknowledged. */
export const STORE_LOSSES: readonly string[] = ["store-evicts", "store-restarts", "store-fails-over"];
