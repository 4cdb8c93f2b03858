/**
 * An event is one line of `history.ndjson`. Verdicts depend only on events, so events record everything that the judge
 * needs, including the effects read from the stores (the ground truth).
 */

import type { SourceExcerpt } from "../../core/source-line.ts";
import type { Contract, ResponsePattern, Statuses } from "../target/contract.ts";
import type { Limit } from "../target/harm.ts";
import type { Job, Pending } from "../target/job.ts";
import type { Attempt, Micros, Outcome } from "../target/operation.ts";
import type { GroupKind } from "../target/related.ts";
import type { JourneySelection } from "../target/selection.ts";
import type { Account } from "./account.ts";
import type { BaseComparison } from "./base-comparison.ts";
import type { BlockedKey } from "./blocked-key.ts";
import type { InterleavingStart, Side } from "./interleaving.ts";
import type { Block } from "./lock-wait.ts";
import type { Minimised } from "./minimised.ts";
import type { DependencyFacts, MainCall, Outbound } from "./outbound.ts";
import type { RuleReading } from "./owner-rules.ts";
import type { PlainEvent, TemplateEvent } from "./plain-attempt.ts";
import type { PlainWrite } from "./plain-write.ts";
import type { RecoveryCheck } from "./recovery.ts";
import type { RelatedGroup } from "./related.ts";
import type { Remedy } from "./repeat.ts";
import type { ReplaySettings } from "./replay-settings.ts";
import type { RouteDeal } from "./route-deal.ts";
import type { RouteList } from "./route-list.ts";
import type { BypassedPolicies } from "./row-policies.ts";
import type { ScriptTry } from "./script-plan.ts";
import type { Batch } from "./sequence.ts";
import type { ServiceCrash } from "./service-crash.ts";
import type { ShardStart } from "./shard.ts";
import type { SkipKind } from "./skip-kind.ts";
import type { Spending } from "./spending.ts";
import type { Trace } from "./trace.ts";
import type { TableReading } from "./writes.ts";

/** The configuration of a run and its target at the start, without secrets. */
export interface RunFacts {
  readonly runId: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly version: string;
  readonly target: string;
  /** The command line that repeats this run. */
  readonly command: string;
  /** The options that chose its routes and scenarios, such as `--only race`. `command` lacks them. */
  readonly narrowedBy?: string;
  /** The settings that `again` needs. Absent if the run was not started from the command line. */
  readonly recipe?: ReplaySettings;
  /** Set only if the run used `--shard`. */
  readonly shard?: ShardStart;
  /** The run comes from `explore`, which passes only if it ran interleavings. */
  readonly explores?: true;
  /** The command that continues the run. Absent if it saves no progress. */
  readonly resume?: string;
  readonly urls: readonly string[];
  /** The service keeps running at `urls` after the run, because Idemproof did not start it. */
  readonly outlivesRun?: true;
  readonly callers: readonly string[];
  /** The header names of each user, for the curl commands in reports. The values are secret, so they are not stored. */
  readonly callerHeaders: Readonly<Record<string, readonly string[]>>;
  readonly endpoints: Readonly<Record<string, EndpointFacts>>;
  readonly contract: Contract;
  /**
   * Which sources can show what the service really did. `downstream` is true if the service calls the mock payment
   * processor.
   */
  readonly books: {
    readonly effects: boolean;
    readonly records: boolean;
    readonly downstream?: boolean;
    readonly totals?: boolean;
  };
  /** The names of the user-defined `rules`. Absent if the target file has none. */
  readonly rules?: readonly string[];
  /** Absent if the target file has no dependencies. */
  readonly dependencies?: Readonly<Record<string, DependencyFacts>>;
  /** For operations: the row policies that the fault-free requests bypassed. Each route of a journey has its own. */
  readonly bypassedPolicies?: BypassedPolicies;
  /** Notes from the fault-free requests before the first scenario. Absent if there are none. */
  readonly notes?: readonly string[];
  /** The service receives messages, such as webhooks. Absent if its operations are client requests. */
  readonly isReceiver?: true;
  /** The run tests only groups of related messages. */
  readonly isRelated?: true;
  /** The kinds of the run's groups of related messages. A run of journeys has only `journey`. */
  readonly groupKinds?: readonly GroupKind[];
  /** Only for journeys: the target file names an idempotency contract, so routes with a key are checked against it. */
  readonly checksContract?: true;
  /** Set for a message receiver if no group in its target file has `inOrder`. */
  readonly lacksOrder?: true;
  /** The names of a receiver's deliveries that belong to no group, if there are several. */
  readonly unrelated?: readonly string[];
  /** The routes that the target file lists under `untested` and does not test elsewhere. Absent if there are none. */
  readonly untested?: readonly string[];
  /** Harms that the publisher of the target documents as known limits. Absent if there are none. */
  readonly limits?: readonly Limit[];
  /** How long a key may stay in progress if no lease is documented. Left out if the target file does not say it. */
  readonly patienceMs?: number;
  /** The target file sets `contract.leaseMs: never`. */
  readonly hasNoLease?: true;
  /** The setting `work.comesBackMs`. The effects were last read at least this long after the last fault. */
  readonly comesBackMs?: number;
  /** The setting `tables.undecided`. Absent if open questions do not affect the verdict. */
  readonly undecided?: "inconclusive";
  /** A pass needs a visible effect of each operation. Absent if the user chose to judge only responses. */
  readonly needsEffects?: true;
  /** The user named no contract, and made no promise. The run then judges only harm. */
  readonly lacksContract?: true;
  /** The states of a key record that mean completed. */
  readonly completedStates: readonly string[];
}

export interface EndpointFacts {
  readonly success: readonly number[];
  readonly invalidStatus: Statuses;
  /** Responses that refuse the request although their status is one of `success`. */
  readonly refused?: readonly ResponsePattern[];
  /** Describes an operation that continues after its response. Absent if the operation is complete when it responds. */
  readonly pending?: Pending;
  /** The operation has a request that fails by design after its charge. */
  readonly isCompensated?: true;
  /** The operation's effect was observed after its response. */
  readonly isEffectLate?: true;
  /** The operation may enqueue a job before it responds, so work that a fault interrupts can resume later. */
  readonly hasQueue?: true;
  /** The request writes its own effect, but responds before it commits. */
  readonly isCommitLate?: true;
  /** Effect columns that have the same name as a response field, but are unrelated to it. */
  readonly foreignColumns?: readonly string[];
  /**
   * Maps each effect column to the response field with the same value. Null means the top-level field of the same name.
   */
  readonly answer: Readonly<Record<string, string>> | null;
  /**
   * How much one fault-free request adds to the `totals` of the target file. Absent if it adds nothing, or if this is
   * unknown.
   */
  readonly totals?: PlainTotals;
  /** The writes that one fault-free request makes before it responds. Empty or absent if they are unknown. */
  readonly writes?: readonly PlainWrite[];
  /** How long the handler takes when a request asks it to be slow. Null if the handler does not support that. */
  readonly slowMs: number | null;
  /** A setup step gives each operation its own resource, so requests differ in more than their marker and key. */
  readonly hasSetup?: true;
  /** How long the receiver must accept a signature. Absent if the signature has no timestamp. */
  readonly signatureValidMs?: number;
  /** The contract of a message delivery. Set only in a load test that mixes deliveries with operations. */
  readonly deliveryContract?: Contract;
  /**
   * The contract of an operation with `once` in a load test. The `key` of its attempts identifies their object, and was
   * never sent.
   */
  readonly keylessContract?: Contract;
  /** The operation calls the payment processor. */
  readonly isDownstream?: boolean;
  /** The dependency call that counts as this operation's call to the payment processor. */
  readonly mainCall?: MainCall;
  /** This is the variant of the operation without idempotency handling. Benchmarks use it as their baseline. */
  readonly isBaseline?: boolean;
}

/** The totals after one fault-free request without retries. */
export interface PlainTotals {
  /** The result of `requestWithoutNames` for that request. A request with another body may give different totals. */
  readonly request: string;
  readonly columns: Readonly<Record<string, string>>;
}

/** An observed effect of an operation, such as a row in the service's database. */
export interface Effect {
  readonly operation: string;
  readonly columns: Readonly<Record<string, string>>;
}

export interface KeyRecord {
  readonly key: string;
  readonly state: string;
  /** The record never expires, so it blocks its key forever. Absent if it expires, or if this is unknown. */
  readonly isEndless?: true;
}

export type Barrier = "last-body-byte" | "last-header-byte" | "http2" | "none";

/** Shows whether the requests of a burst overlapped. */
export interface RaceReceipt {
  readonly scenario: string;
  readonly attempts: readonly string[];
  readonly gate: Barrier;
  /** The time between the first and the last socket write that released a request. */
  readonly releaseSpreadMicros: number;
  /** The time between the first and the last arrival. Null if the target does not report arrival times. */
  readonly arrivalSpreadMicros: number | null;
  /** The shortest time between two arrivals or, if these are unknown, between two releases. */
  readonly closestMicros: number;
  /** The largest number of attempts that were in flight at the same time. */
  readonly inFlight: number;
  readonly measuredBy: "target" | "client";
  readonly replicas: readonly number[];
}

/** A snapshot of the ground truth: the effects, key records, and totals that really exist. */
export interface GroundTruthReading {
  /** Null if the target has no source for its effects. */
  readonly effects: readonly Effect[] | null;
  readonly records: readonly KeyRecord[] | null;
  /** The totals of each operation, by column. Absent if the target file has no `totals`. */
  readonly totals?: readonly Effect[];
  /** The calls and charges of the mock payment processor during this run. Absent if the service does not use it. */
  readonly account?: Account;
  /** The state was stable: two consecutive snapshots were equal, and no request was in flight. */
  readonly quiet: boolean;
  /** Why the ground truth could not be read, or null. */
  readonly failure: string | null;
  /** Why `effects` may be incomplete. An incomplete list can prove a duplicate, but not a loss. */
  readonly partial?: string;
  /** The setting in the target file whose query failed. */
  readonly failedSource?: "effects" | "records" | "totals";
}

/**
 * The `setup` of one operation in a load test. The setup ended at the time of its event, and the first attempt starts
 * at least 3 ms later. Writes of the operation that were committed before that attempt belong to the setup.
 */
export interface LoadSetup {
  /** The marker of the operation. */
  readonly reference: string;
  readonly endpoint: string;
  readonly from: Micros;
  /**
   * The value from each setup step. Null if a step failed: the operation was then not sent, but some steps may have
   * taken effect.
   */
  readonly values: Readonly<Record<string, string>> | null;
}

/** A message that a load test sent after an operation's request, such as a Stripe event. */
export interface SentFollowUp {
  /** The marker of the operation. */
  readonly reference: string;
  /** The event type, or the name of the message in its group. */
  readonly name: string;
  /** Rows and calls that contain one of these ids belong to the operation. */
  readonly ids: readonly string[];
  readonly from: Micros;
  /** Null if the message got no response. */
  readonly status: number | null;
  /** The message was sent before, but not acknowledged. */
  readonly isResent?: true;
}

export type Ending = "done" | "interrupted" | "target-lost" | "failed";

/**
 * The name of an environment, which is one running instance of the service with its own database. `calm` gets no
 * faults. In the others, processes are killed and connections are cut.
 */
export type StageName = "calm" | `faulty-${number}`;

/** The format of the events below. A change to them needs a new number, and a step in `history/upgrade/`. */
export const HISTORY_FORMAT = 2;

export type Event =
  | { readonly type: "run"; readonly format: typeof HISTORY_FORMAT; readonly at: Micros; readonly run: RunFacts }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "started";
      readonly title: string;
      readonly requirement: string;
      readonly exercises: readonly string[];
      /** The generated sequences. Set only by `fuzz`. */
      readonly batch?: Batch;
      /** The environment that runs the scenario. Default: `calm`, which gets no faults. */
      readonly stage?: StageName;
    }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "finished";
    }
  | {
      /** The scenario runs again, possibly after an `ended` event. Earlier attempts still count. */
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "repeated";
      /** Why the scenario is repeated, and what the run does about it. */
      readonly reason: string;
      readonly remedy: Remedy;
    }
  | {
      readonly type: "scenario";
      readonly at: Micros;
      readonly id: string;
      readonly state: "skipped";
      readonly title: string;
      readonly reason: string;
      /** The category of the skip. */
      readonly kind: SkipKind;
      /** The environment lacks something that the scenario needs. Left out if the scenario was skipped on purpose. */
      readonly isLacking?: boolean;
      /** The time budget ran out after the scenario had started. */
      readonly isCutShort?: true;
    }
  | { readonly type: "invoked"; readonly at: Micros; readonly attempt: Attempt }
  | {
      readonly type: "completed";
      readonly at: Micros;
      readonly attemptId: string;
      readonly outcome: Outcome;
      /** How often the request was sent again with a new token after a 401. Default: 0. */
      readonly renewals?: number;
    }
  | TemplateEvent
  | PlainEvent
  | { readonly type: "job"; readonly at: Micros; readonly scenario: string; readonly job: Job }
  | { readonly type: "setup"; readonly at: Micros; readonly scenario: string; readonly setup: LoadSetup }
  | { readonly type: "follow-up"; readonly at: Micros; readonly scenario: string; readonly sent: SentFollowUp }
  | { readonly type: "related"; readonly at: Micros; readonly scenario: string; readonly group: RelatedGroup }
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
      /** The kind of fault, such as `latency`. It determines which errors the judge accepts as caused by the fault. */
      readonly fault: string;
      /** The name of the fault in reports. Default: `fault`. */
      readonly label?: string;
      /** Marks a control run, in which nothing was injected. It excuses no failure. */
      readonly isControl?: boolean;
      readonly replica: number | null;
      /** For a fault of the network: the link that it affects. */
      readonly link?: string;
      /** The operation and the phase that trigger the fault. Absent if the fault has no trigger. */
      readonly operation?: string;
      readonly phase?: string;
      /**
       * - `armed`: the fault waits for its phase.
       * - `injected`: the fault is active from now on.
       * - `missed`: the fault never fired.
       * - `forestalled`: the target's own reconciler took the operation before the fault could fire.
       * - `impossible`: the target had nothing for the fault to act on. `struck` has the details.
       */
      readonly state: "armed" | "injected" | "healed" | "missed" | "forestalled" | "impossible";
      /** Why the fault did not fire, if known. */
      readonly reason?: string;
      /** The fault cannot fire: in two tries, the service finished without the step that triggers the fault. */
      readonly isAbsent?: true;
      /**
       * For scenarios that refuse each write in turn: the number of this write, from 1. `isLastTried` marks the last
       * one.
       */
      readonly moment?: number;
      readonly isLastTried?: boolean;
      /** When the injection began. The fault became active between then and `at`. Default: `at`. */
      readonly from?: Micros;
      /** Describes what a one-time fault hit, if known. Set in the `healed` event. */
      readonly struck?: string;
      /**
       * The maximum number of store connections that the fault cut, per replica. Set in the `healed` event if any were
       * counted.
       */
      readonly connections?: readonly number[];
    }
  | {
      /** This event repeats while a lock blocks other requests, with the same `holder` and `from`. */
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
      /**
       * Lists the periods in which the machine lacked CPU, in order. `isStall` means that Idemproof's own process did
       * not run at all.
       */
      readonly type: "busy";
      readonly at: Micros;
      readonly spans: readonly { readonly from: Micros; readonly until: Micros; readonly isStall?: true }[];
    }
  | {
      /** Records one statement that a request sent to the store during an interleaving. */
      readonly type: "statement";
      readonly at: Micros;
      readonly attemptId: string;
      readonly replica: number;
      /** The statement without its values, or `commit`. */
      readonly text: string;
      /** The store's reply, such as `INSERT 0 1`, or its error. */
      readonly result: string;
      /** The statement waited for a lock that the other request held. */
      readonly hasWaited?: true;
    }
  | {
      /** An interleaving was run to its end. */
      readonly type: "order";
      readonly at: Micros;
      readonly scenario: string;
      readonly endpoint: string;
      readonly start: InterleavingStart;
      /** The position, counted from 1, among the interleavings with the same `endpoint` and `start`. */
      readonly number: number;
      readonly switches: number;
      /** Which request continued at each point where both could. */
      readonly sides: readonly Side[];
      /** All steps of the interleaving, so that `again` can repeat it. Absent if they were not recorded. */
      readonly moves?: readonly string[];
      /** The attempt ids of the two interleaved requests. */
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
      /** The number of known interleavings that were not run. */
      readonly left: number;
      /** All interleavings with at most this many context switches were run. Null if all were run, without a limit. */
      readonly switches: number | null;
      /** Why no interleaving could run, or why some of them are weaker evidence. */
      readonly reason?: string;
      /** What the interleavings do not cover. */
      readonly gaps?: readonly string[];
      /** Why the interleavings are too few for `explore` to pass. */
      readonly belowFloor?: string;
    }
  | {
      readonly type: "observed";
      readonly at: Micros;
      /** When the reading began. It ended at `at`. Default: `at`. */
      readonly from?: Micros;
      /** Null for the final reading of the environment `stage`, which is `calm` by default. */
      readonly scenario: string | null;
      readonly stage?: StageName;
      readonly books: GroundTruthReading;
    }
  | {
      readonly type: "rules";
      readonly at: Micros;
      readonly stage: StageName;
      /** The scenario that ended before this reading. Null for the reading after all work in `stage` has finished. */
      readonly scenario: string | null;
      readonly reading: RuleReading;
    }
  | { readonly type: "written"; readonly at: Micros; readonly stage: StageName; readonly reading: TableReading }
  | { readonly type: "crashed"; readonly at: Micros; readonly crash: ServiceCrash }
  /** Only in a shard. The latest event of each journey is the valid one. */
  | { readonly type: "dealt"; readonly at: Micros; readonly deal: RouteDeal }
  /** The routes that `--since` has selected. A later event for the same journey replaces an earlier one. */
  | ({ readonly type: "selected"; readonly at: Micros } & JourneySelection)
  /** With `--against`: the findings that the merge base has too. Follows the end of the run. */
  | { readonly type: "compared"; readonly at: Micros; readonly against: BaseComparison }
  /** The service's routes, written after the last journey is recorded. A later event replaces an earlier one. */
  | { readonly type: "routes"; readonly at: Micros; readonly list: RouteList }
  /** The latest `spent` event is the valid one, even if it follows the end of the run. */
  | { readonly type: "spent"; readonly at: Micros; readonly spending: Spending }
  /**
   * Wraps an event of a trial that minimises a failure. These trials follow the end of the run and do not affect its
   * verdict.
   */
  | { readonly type: "trial"; readonly at: Micros; readonly event: Event }
  /** Follows the end of the run, and does not affect its verdict. */
  | { readonly type: "script"; readonly at: Micros; readonly tried: ScriptTry }
  /** The code that the report shows. Follows the end of the run, and does not affect its verdict. */
  | { readonly type: "code"; readonly at: Micros; readonly code: readonly SourceExcerpt[] }
  | { readonly type: "minimised"; readonly at: Micros; readonly result: Minimised }
  | {
      readonly type: "ended";
      readonly at: Micros;
      readonly ending: Ending;
      readonly message: string | null;
      /**
       * Set only if `ending` is `failed`. The error was in Idemproof and the environment was intact, so earlier
       * violations still count.
       */
      readonly keepsFailures?: true;
      /** How far the machine's wall clock was adjusted during the run, in milliseconds. Absent if unknown. */
      readonly clockSetMs?: number;
      /** When a part of the environment, such as its database, became unavailable. Absent if no loss is known. */
      readonly lostAt?: Micros;
      /** The environments in which a replica failed to restart after a fault. Absent if there are none. */
      readonly failedRestarts?: readonly StageName[];
      /** What the sandbox blocked during the run. Left out if it blocked nothing. */
      readonly notes?: readonly string[];
      /** Why the run cannot pass: the sandbox has blocked what may be the effect of a request. */
      readonly unseen?: readonly string[];
    };
