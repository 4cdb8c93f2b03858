/**
 * One line of `history.ndjson`. Verdicts depend only on events, so everything that the judge needs is an event, even
 * the ground truth.
 */

import type { Contract, ResponsePattern, Statuses } from "../target/contract.ts";
import type { Limit } from "../target/harm.ts";
import type { Job, Pending } from "../target/job.ts";
import type { Attempt, Micros, Outcome } from "../target/operation.ts";
import type { GroupKind } from "../target/related.ts";
import type { Account } from "./account.ts";
import type { BlockedKey } from "./blocked-key.ts";
import type { InterleavingStart, Side } from "./interleaving.ts";
import type { Block } from "./lock-wait.ts";
import type { Minimised } from "./minimised.ts";
import type { DependencyFacts, MainCall, Outbound } from "./outbound.ts";
import type { RuleReading } from "./owner-rules.ts";
import type { PlainEvent, TemplateEvent } from "./plain-attempt.ts";
import type { PlainWrite } from "./plain-write.ts";
import type { RecoveryCheck } from "./recovery.ts";
import type { StoredGroup } from "./related.ts";
import type { Remedy } from "./repeat.ts";
import type { ReplaySettings } from "./replay-settings.ts";
import type { Batch } from "./sequence.ts";
import type { ShardStart } from "./shard.ts";
import type { SkipKind } from "./skip-kind.ts";
import type { Spending } from "./spending.ts";
import type { Trace } from "./trace.ts";
import type { TableReading } from "./writes.ts";

/** What a run knew about its target when it began, without secrets. */
export interface RunFacts {
  readonly runId: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly version: string;
  readonly target: string;
  /** The command line that repeats this run. */
  readonly command: string;
  /** What `replay` needs. Left out if the run was not started from the command line, and by early versions. */
  readonly recipe?: ReplaySettings;
  /** Only with `--shard`. */
  readonly shard?: ShardStart;
  /** The run is that of `explore`, which passes only with interleavings. Left out by older releases. */
  readonly explores?: true;
  readonly urls: readonly string[];
  /** Idemproof did not start the target, so `urls` still lead to it after the run. Left out by older releases. */
  readonly outlivesRun?: true;
  readonly callers: readonly string[];
  /** The names of each caller's headers, for curl lines. Their values are secrets. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  readonly endpoints: Readonly<Record<string, EndpointFacts>>;
  readonly contract: Contract;
  /** Which sources of ground truth the target has. `downstream`: it uses the environment's processor. */
  readonly books: {
    readonly effects: boolean;
    readonly records: boolean;
    readonly downstream?: boolean;
    readonly totals?: boolean;
  };
  /** The names of the owner's rules. Left out if the target file has none. */
  readonly rules?: readonly string[];
  /** Left out if the target file names none. */
  readonly dependencies?: Readonly<Record<string, DependencyFacts>>;
  /** What the plain requests before the first scenario showed. Left out if there is nothing to say. */
  readonly notes?: readonly string[];
  /** The operations are deliveries of messages. Left out for requests of clients. */
  readonly isReceiver?: true;
  /** The run has only the groups of related messages. */
  readonly isRelated?: true;
  /** Of those groups. Left out by older releases. */
  readonly groupKinds?: readonly GroupKind[];
  /** Only for journeys: the target file names the contract, so their keyed routes get its checks. */
  readonly checksContract?: true;
  /** For a receiver: no group of its file has `inOrder`. Left out by older releases. */
  readonly lacksOrder?: true;
  /** For a receiver with several deliveries that are in no group: their names. */
  readonly unrelated?: readonly string[];
  /** The routes of `untested` that no part of the target file tests. Left out if there are none. */
  readonly untested?: readonly string[];
  /** Harms that the publisher documents. Left out if there are none. */
  readonly limits?: readonly Limit[];
  /** How long a key may stay in progress if no lease is documented. Left out if the target file does not say it. */
  readonly patienceMs?: number;
  /** `contract.leaseMs: never`. */
  readonly hasNoLease?: true;
  /** `work.comesBackMs`. The last reading came at least this long after the last fault. */
  readonly comesBackMs?: number;
  /** `tables.undecided`. Left out if an open question leaves the verdict as it is. */
  readonly undecided?: "inconclusive";
  /** The states of a key record that mean completed. */
  readonly completedStates: readonly string[];
}

export interface EndpointFacts {
  readonly success: readonly number[];
  readonly invalidStatus: Statuses;
  /** Responses that refuse the request although their status is one of `success`. */
  readonly refused?: readonly ResponsePattern[];
  /** Left out if the operation is done when its response is sent. */
  readonly pending?: Pending;
  /** It has a request that fails by design after its charge. */
  readonly isCompensated?: true;
  /** Its effect was seen to come after its response. */
  readonly isEffectLate?: true;
  /** It may leave a job somewhere before it responds, so that work which a fault interrupts can come back. */
  readonly hasQueue?: true;
  /** A request writes its effect itself, and responds before it commits that. */
  readonly isCommitLate?: true;
  /** Columns of the effects that share only their name with a value of the response. */
  readonly foreignColumns?: readonly string[];
  /** Columns of the effects, and where a response has the same value. Null: under the same name, at the top. */
  readonly answer: Readonly<Record<string, string>> | null;
  /** What one plain request adds to the totals. Left out if nothing, or if this is unknown. */
  readonly totals?: PlainTotals;
  /** What one plain request writes before it responds. Empty or left out if this is unknown. */
  readonly writes?: readonly PlainWrite[];
  /** How long the handler takes if it is asked to be slow. Null: it cannot be asked. */
  readonly slowMs: number | null;
  /** Each operation acts on a resource of its own, so their requests differ in more than marker and key. */
  readonly hasSetup?: true;
  /** For how long the receiver must accept a signature. Left out if that names no time, and by older releases. */
  readonly signatureValidMs?: number;
  /** Only for a delivery in a load that mixes it with operations: the contract that it keeps. */
  readonly deliveryContract?: Contract;
  /** Only for an operation with `once` in a load. The `key` of its attempts was never sent: it stands for their object. */
  readonly keylessContract?: Contract;
  /** The operation calls the processor. */
  readonly isDownstream?: boolean;
  /** Its call to a dependency that counts as the call to the processor. */
  readonly mainCall?: MainCall;
  /** The operation without its key layer, for comparison in a bench. */
  readonly isBaseline?: boolean;
}

/** The totals after a plain request that was sent once. */
export interface PlainTotals {
  /** The request without its names (`requestWithoutNames`). A request with another body may add up to something else. */
  readonly request: string;
  readonly columns: Readonly<Record<string, string>>;
}

/** Something that really happened, as the target's ground truth shows it. */
export interface Effect {
  readonly operation: string;
  readonly columns: Readonly<Record<string, string>>;
}

export interface KeyRecord {
  readonly key: string;
  readonly state: string;
  /** The target shows that this record never frees its key by itself. Left out if it does, or if this is unknown. */
  readonly isEndless?: true;
}

export type Barrier = "last-body-byte" | "last-header-byte" | "http2" | "none";

/** Shows whether the requests of a burst overlapped. */
export interface RaceReceipt {
  readonly scenario: string;
  readonly attempts: readonly string[];
  readonly gate: Barrier;
  /** From the first to the last write that released a request. */
  readonly releaseSpreadMicros: number;
  /** From the first to the last arrival. Null: the target does not say when requests arrived. */
  readonly arrivalSpreadMicros: number | null;
  /** The shortest time between two arrivals or, if these are unknown, between two releases. */
  readonly closestMicros: number;
  /** The largest number of attempts that were in flight at the same time. */
  readonly inFlight: number;
  readonly measuredBy: "target" | "client";
  readonly replicas: readonly number[];
}

/** What one reading of the ground truth showed. */
export interface GroundTruthReading {
  /** Null: the target has no such source. */
  readonly effects: readonly Effect[] | null;
  readonly records: readonly KeyRecord[] | null;
  /** What each operation adds up to, in columns. Left out if the target file names no totals. */
  readonly totals?: readonly Effect[];
  /** What the environment's processor did during this run. Left out if the target does not use it. */
  readonly account?: Account;
  /** Two readings in a row were equal, and no request was in flight. */
  readonly quiet: boolean;
  /** Why the ground truth could not be read, or null. */
  readonly failure: string | null;
  /** Why `effects` may lack rows. Then it proves duplicates, and no loss. */
  readonly partial?: string;
  /** The key of the target file whose query has failed. */
  readonly failedSource?: "effects" | "records" | "totals";
}

/**
 * The `setup` of one operation of a load. It ended at the time of its event, and the first attempt comes at least 3 ms
 * later. What names the operation and was committed before that attempt belongs to the setup.
 */
export interface LoadSetup {
  /** The marker of the operation. */
  readonly reference: string;
  readonly endpoint: string;
  readonly from: Micros;
  /** By step. Null: a step failed, and the operation was not sent. Some steps may have taken effect. */
  readonly values: Readonly<Record<string, string>> | null;
}

/** A message of a load that followed the request of an operation, such as an event of Stripe. */
export interface SentFollowUp {
  /** The marker of the operation. */
  readonly reference: string;
  /** The type of the event, or the name of the member. */
  readonly name: string;
  /** Rows and calls with one of these belong to the operation. */
  readonly ids: readonly string[];
  readonly from: Micros;
  /** Null: it got no response. */
  readonly status: number | null;
  /** It was sent before, and was not acknowledged then. */
  readonly isResent?: true;
}

export type Ending = "done" | "interrupted" | "target-lost" | "failed";

/**
 * An environment: one running instance of the target with its own database. `calm` is the fault-free one. In the
 * others, processes are killed and connections are cut.
 */
export type StageName = "calm" | `faulty-${number}`;

export type Event =
  | { readonly type: "run"; readonly format: 1; readonly at: Micros; readonly run: RunFacts }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "started";
      readonly title: string;
      readonly requirement: string;
      readonly exercises: readonly string[];
      /** Only for `fuzz`. */
      readonly batch?: Batch;
      /** Default: `calm`. */
      readonly stage?: StageName;
    }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      /** `repeated`: the run takes the scenario up again, even after an `ended` event. Earlier attempts still count. */
      readonly state: "finished" | "repeated";
      /** For `repeated`: why, and what the run does. Left out by older releases. */
      readonly reason?: string;
      readonly remedy?: Remedy;
    }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "skipped";
      readonly title: string;
      readonly reason: string;
      /** Left out by older releases. */
      readonly kind?: SkipKind;
      /** The environment lacks something that the scenario needs. Left out if the scenario was skipped on purpose. */
      readonly isLacking?: boolean;
      /** It had begun, and the budget ended it. */
      readonly isCutShort?: true;
    }
  | { readonly type: "invoked"; readonly at: Micros; readonly attempt: Attempt }
  | {
      readonly type: "completed";
      readonly at: Micros;
      readonly attemptId: string;
      readonly outcome: Outcome;
      /** How often the request was sent again with a new token after a 401. Left out: never. */
      readonly renewals?: number;
    }
  | TemplateEvent
  | PlainEvent
  | { readonly type: "job"; readonly at: Micros; readonly scenario: string; readonly job: Job }
  | { readonly type: "setup"; readonly at: Micros; readonly scenario: string; readonly setup: LoadSetup }
  | { readonly type: "follow-up"; readonly at: Micros; readonly scenario: string; readonly sent: SentFollowUp }
  | { readonly type: "related"; readonly at: Micros; readonly scenario: string; readonly group: StoredGroup }
  | { readonly type: "released"; readonly at: Micros; readonly receipt: RaceReceipt }
  | {
      readonly type: "unraced";
      readonly at: Micros;
      readonly scenario: string;
      /** How often the burst was sent. Its requests never overlapped. */
      readonly tries: number;
    }
  | {
      readonly type: "fault";
      readonly at: Micros;
      readonly scenario: string;
      /** Distinguishes faults of the same kind. */
      readonly id?: string;
      /** The kind of fault, such as `latency`. It decides what the fault can explain. */
      readonly fault: string;
      /** Its name in reports. Default: `fault`. */
      readonly label?: string;
      /** A control for comparison: nothing was injected. Such a fault explains nothing. */
      readonly isControl?: boolean;
      readonly replica: number | null;
      /** For a fault of the network: the link that it affects. */
      readonly link?: string;
      /** The operation at which it fires, and at which phase. Left out if the fault does not wait for these. */
      readonly operation?: string;
      readonly phase?: string;
      /**
       * `armed`: it waits for its phase. `injected`: it is active from now on. `missed`: it never fired. `forestalled`:
       * it could not fire, because the target's own reconciler took the operation first. `impossible`: the target had
       * nothing that it could act on, as `struck` says.
       */
      readonly state: "armed" | "injected" | "healed" | "missed" | "forestalled" | "impossible";
      /** Why it did not fire, if the run saw that. */
      readonly reason?: string;
      /** It cannot fire: in two tries the service did its work without the step at which it waits. */
      readonly isAbsent?: true;
      /** For writes that are refused one after the other: which write this is, from 1, and whether it is the last tried. */
      readonly moment?: number;
      readonly isLastTried?: boolean;
      /** When the injection began. The fault became active between then and `at`. Default: `at`. */
      readonly from?: Micros;
      /** When healed: a description of what it hit, if it fires once and that is known. */
      readonly struck?: string;
      /** When healed: for each replica, at most how many store connections it cut. Left out: none, or not counted. */
      readonly connections?: readonly number[];
    }
  | {
      /** Repeated while the block lasts, with the same `holder` and `from`. */
      readonly type: "blocked";
      readonly at: Micros;
      readonly scenario: string;
      readonly faultId: string;
      readonly block: Block;
    }
  | { readonly type: "claim"; readonly at: Micros; readonly scenario: string; readonly key: BlockedKey }
  | { readonly type: "calls"; readonly at: Micros; readonly stage: StageName; readonly outbound: Outbound }
  | { readonly type: "trace"; readonly at: Micros; readonly scenario: string; readonly trace: Trace }
  | { readonly type: "recovery"; readonly at: Micros; readonly scenario: string; readonly check: RecoveryCheck }
  | {
      /** The times in which the machine lacked CPU, in order. `isStall`: Idemproof itself did not run at all. */
      readonly type: "busy";
      readonly at: Micros;
      readonly spans: readonly { readonly from: Micros; readonly until: Micros; readonly isStall?: true }[];
    }
  | {
      /** One step of a request at the store, during an interleaving. */
      readonly type: "statement";
      readonly at: Micros;
      readonly attemptId: string;
      readonly replica: number;
      /** Its text without values, or `commit`. */
      readonly text: string;
      /** Such as `INSERT 0 1`, or the error. */
      readonly result: string;
      /** It had to wait for a lock of the other request. */
      readonly hasWaited?: true;
    }
  | {
      /** An interleaving was run to its end. */
      readonly type: "order";
      readonly at: Micros;
      readonly scenario: string;
      readonly endpoint: string;
      readonly start: InterleavingStart;
      /** From 1, among the interleavings with this endpoint and this start. */
      readonly number: number;
      readonly switches: number;
      /** The choices that make this interleaving. */
      readonly sides: readonly Side[];
      /** Every step, for `replay`. Earlier releases have only `sides`. */
      readonly moves?: readonly string[];
      /** The first and the second request. */
      readonly attempts: readonly string[];
    }
  | {
      /** How many interleavings there are, and how many were run. */
      readonly type: "explored";
      readonly at: Micros;
      readonly scenario: string;
      readonly endpoint: string;
      readonly start: InterleavingStart;
      readonly played: number;
      /** Interleavings that are known and were not run. */
      readonly left: number;
      /** Every interleaving with at most this many switches was run. Null: every interleaving. */
      readonly switches: number | null;
      /** Why there was no interleaving to run, or why some of them prove less. */
      readonly reason?: string;
      /** What the interleavings do not cover. */
      readonly gaps?: readonly string[];
      /** Why they are too few for a pass of `explore`. */
      readonly belowFloor?: string;
    }
  | {
      readonly type: "observed";
      readonly at: Micros;
      /** When the reading began. It ended at `at`. Default: `at`. */
      readonly from?: Micros;
      /** Null: the last reading of `stage`, which is `calm` by default. */
      readonly scenario: string | null;
      readonly stage?: StageName;
      readonly books: GroundTruthReading;
    }
  | {
      readonly type: "rules";
      readonly at: Micros;
      readonly stage: StageName;
      /** The scenario that has just ended. Null: the work of `stage` has settled. */
      readonly scenario: string | null;
      readonly reading: RuleReading;
    }
  | { readonly type: "written"; readonly at: Micros; readonly stage: StageName; readonly reading: TableReading }
  /** The last one counts, also after the end of the run. */
  | { readonly type: "spent"; readonly at: Micros; readonly spending: Spending }
  /** An event of a trial. Trials come after the end of the run, and have no part in its verdict. */
  | { readonly type: "trial"; readonly at: Micros; readonly event: Event }
  | { readonly type: "minimised"; readonly at: Micros; readonly result: Minimised }
  | {
      readonly type: "ended";
      readonly at: Micros;
      readonly ending: Ending;
      readonly message: string | null;
      /** Only with `failed`: Idemproof itself stopped while the environment was intact, so the violations so far count. */
      readonly keepsFailures?: true;
      /** By how much the machine's wall clock was changed during the run, in milliseconds. Left out: unknown. */
      readonly clockSetMs?: number;
      /**
       * Since when a part of the environment was missing, such as its database. Left out: none was, or this is unknown.
       */
      readonly lostAt?: Micros;
      /** The environments in which a replica did not start again after a fault. Left out: none. */
      readonly failedRestarts?: readonly StageName[];
      /** What the sandbox blocked during the run. Left out if it blocked nothing. */
      readonly notes?: readonly string[];
    };
