/** A fault as a plan names it: what is injected, where, and when. */

/** What the test processor does with one call when a fault tells it to. */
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
  /** Charges and responds this much later. */
  | { readonly do: "late"; readonly ms: number };

/** The moment at which an operation passes a phase for the n-th time, in any of its attempts and in any process. */
export interface Placement {
  /** The name of the operation in the plan. */
  readonly operation: string;
  /** The operation whose key this operation sends. Default: itself. */
  readonly keyOwner?: string;
  /** Only for a fault in the work after the response. */
  readonly endpoint?: string;
  readonly phase: string;
  /** Which pass through the phase triggers the fault, counted from 1. */
  readonly pass: number;
}

/**
 * The connections between parts of an environment that faults can touch. `client` leads from Idemproof to a replica.
 */
export const LINKS = ["client", "database", "processor"] as const;
export type LinkName = (typeof LINKS)[number];

/** What can happen on a link. `undisturbed` is the control: the same route through Toxiproxy, without a fault. */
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
  /** The process itself waits, fails, or hangs at the phase. These three need a placement. */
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
      /** The route of a dependency. Default: the usual call of the operation. */
      readonly call?: string;
      /** Which call of the operation to that route, from 1. The fault then lasts until a job has tried again. */
      readonly nth?: number;
    }
  /**
   * One write or commit of the target fails. `moment` says which one, counted from now on, from 1. Without it, the store proxy
   * refuses the statement at which the fault fires.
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
  /** Without a placement the fault fires at once. */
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
 * What running an interleaving can do to a request. `lost-holder`: every connection of the request ended after its
 * claim. `held-statement`: a time limit of the target or the database ran out while a statement was held.
 */
export type InterleavingFault = "lost-holder" | "held-statement";

/** A replica ended because of another fault, and was started again. */
export type Aftermath = "replica-ended";

/** The steps of one fault, or of several that share a shape. */
export type StepOf<Name extends FaultStep["fault"]> = FaultStep & { readonly fault: Name };
