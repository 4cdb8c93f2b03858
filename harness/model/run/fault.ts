/** The fault steps of a plan. Each says which fault to inject, where, and when. */

/** How the mock payment processor handles a call during a fault. */
export type ProcessorBehaviour =
  /** Refuses the charge permanently. */
  | { readonly do: "decline" }
  /** Responds with a 5xx and charges nothing. */
  | { readonly do: "fail-before" }
  /** Charges, then responds with a 5xx. */
  | { readonly do: "fail-after" }
  /** Charges nothing and never responds. */
  | { readonly do: "stall-before" }
  /** Charges and never responds. */
  | { readonly do: "stall-after" }
  /** Only for dependencies: closes the connection before or after the effect, or in the middle of the response. */
  | { readonly do: "close-before" | "close-after" | "truncate" }
  /**
   * Only for dependencies: a 500 before the effect, or a 504 after it. The SDK's own retries fail too. After the 504,
   * the operation's next read from the dependency also fails.
   */
  | { readonly do: "outage-before" | "outage-after" }
  /** Only for dependencies: a 429 or a 503 with `Retry-After`. The call has no effect, and its key stays free. */
  | { readonly do: "throttle-before" | "busy-before" }
  /** Only for dependencies: a 400, as for a call that fails validation. The call has no effect, and its key stays free. */
  | { readonly do: "refuse-before" }
  /** Charges, and delays the response by `ms`. */
  | { readonly do: "late"; readonly ms: number };

/**
 * The trigger of a fault: the n-th time that an operation reaches a phase, counted across all attempts and processes.
 */
export interface Placement {
  /** The name of the operation in the plan. */
  readonly operation: string;
  /** The operation whose key this operation sends. Default: itself. */
  readonly keyOwner?: string;
  /** Set only if the fault targets background work after the response. */
  readonly endpoint?: string;
  readonly phase: string;
  /** Which pass through the phase triggers the fault, counted from 1. */
  readonly pass: number;
}

/** The network connections on which faults can be injected. `client` connects Idemproof to a replica. */
export const LINKS = ["client", "database", "processor"] as const;
export type LinkName = (typeof LINKS)[number];

/** The faults of a network link. `undisturbed` is the control case: traffic goes through Toxiproxy without a fault. */
export const NETWORK_FAULTS = [
  "undisturbed",
  "latency",
  "bandwidth",
  "slicer",
  "slow-close",
  "reset-before-arrival",
  "reset-after-execution",
  "truncated-answer",
  "black-hole-request",
  "black-hole-answer",
  "link-down",
] as const;
export type NetworkFault = (typeof NETWORK_FAULTS)[number];

/** The faults that leave the client without a complete response. */
export const LOSSY_FAULTS: readonly NetworkFault[] = [
  "reset-before-arrival",
  "reset-after-execution",
  "truncated-answer",
  "black-hole-request",
  "black-hole-answer",
  "link-down",
];

export const DATABASE_FAULTS = [
  "sessions-ended",
  "database-crash",
  "serialization-failure",
  "deadlock",
  "statement-timeout",
  "connections-exhausted",
] as const;
export type DatabaseFault = (typeof DATABASE_FAULTS)[number];

export type FaultStep = (
  | /** The replica's processes stop in the middle of their work (SIGSTOP), and continue when healed (SIGCONT). */
  { readonly fault: "pause-replica" }
  /** The replica is killed (SIGKILL), and started again when healed. */
  | { readonly fault: "kill-replica" }
  /** The running command of an operation is killed (SIGKILL). */
  | { readonly fault: "kill-command" }
  /** The replica is asked to end (SIGTERM), as a deployment does, and started again when healed. */
  | { readonly fault: "stop-replica" }
  /** The replica is started again as another version (`start.redeploy`), and as the first version when healed. */
  | { readonly fault: "redeploy" }
  /** The replica is started again with a clock that is more than a day ahead, and with the right one when healed. */
  | { readonly fault: "skewed-clock" }
  /** The service's process waits, throws, or hangs at a phase. These three faults need a trigger in `at`. */
  | { readonly fault: "delay"; readonly ms: number }
  | { readonly fault: "throw" }
  | { readonly fault: "hang" }
  /** A delay or an error at a request's commit, or at a statement of the background work after its response. */
  | { readonly fault: "slow-commit" | "slow-worker"; readonly ms: number }
  | { readonly fault: "commit-refused" | "worker-error" }
  /** Kills or pauses the process that does the background work, which may be a replica or a worker. */
  | { readonly fault: "kill-worker" | "pause-worker" }
  /** The processor or a dependency misbehaves in the next calls for an operation. */
  | {
      readonly fault: "processor";
      readonly operation: string;
      readonly behaviours: readonly ProcessorBehaviour[];
      /** The dependency route that gets the fault. Default: the operation's usual call. */
      readonly call?: string;
      /**
       * Selects the operation's n-th call to that route, counted from 1. If set, the fault lasts until a background job
       * has retried.
       */
      readonly nth?: number;
    }
  /**
   * One write or commit of the service fails. `moment` selects it, counted from 1 starting now. Without `moment`, the
   * store proxy refuses the statement that triggers the fault.
   */
  | { readonly fault: "write-refused"; readonly moment?: number; readonly isLastTried?: boolean }
  | { readonly fault: DatabaseFault }
  /**
   * A store executes a write, and the connection closes before the reply. Without `statement`, the calling code must
   * close the connection.
   */
  | { readonly fault: "reply-lost" }
  /** The key store, such as Redis, evicts keys early, or is killed and restarted. */
  | { readonly fault: "store-evicts" }
  | { readonly fault: "store-restarts" }
  /** A replica of the store stops receiving writes. Healing kills the primary, and the stale replica takes over. */
  | { readonly fault: "store-fails-over" }
  | { readonly fault: NetworkFault; readonly link: LinkName }
) & {
  /** The replica that the fault affects. Default: the one that reaches the phase, or the first. */
  readonly replica?: number;
  /** The trigger of the fault. By default, the fault fires immediately. */
  readonly at?: Placement;
  /**
   * Only for `STATEMENT_FAULTS`: the position in `Endpoint.statements`, from 1, at which the store proxy injects the
   * fault.
   */
  readonly statement?: number;
  /** Limits a crash, a restart, an eviction, or a failover to this database. Default: all databases. */
  readonly database?: string;
};

/**
 * The faults that running an interleaving can cause:
 * - `lost-holder`: all connections of a request closed after it claimed its key.
 * - `held-statement`: the service or the database timed out while a statement was paused.
 */
export type InterleavingFault = "lost-holder" | "held-statement";

/** A replica ended because of another fault, and was started again. */
export type Aftermath = "replica-ended";

/** Narrows `FaultStep` to the faults in `Name`. */
export type StepOf<Name extends FaultStep["fault"]> = FaultStep & { readonly fault: Name };
