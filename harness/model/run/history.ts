/**
 * A history holds the recorded data of a run in the form that the judge needs: attempts with their outcomes, grouped by
 * scoped key and by operation, and the observed effects (the ground truth). `history/` builds it, and it is immutable.
 */

import type { SourceExcerpt } from "../../core/source-line.ts";
import type { Contract } from "../target/contract.ts";
import type { Job } from "../target/job.ts";
import type { Attempt, Micros, Outcome } from "../target/operation.ts";
import type { JourneySelection } from "../target/selection.ts";
import type { BaseComparison } from "./base-comparison.ts";
import type { BlockedKey } from "./blocked-key.ts";
import type { Effect, Ending, Event, KeyRecord, RaceReceipt, RunFacts, StageName } from "./event.ts";
import type { Footprints, WatchedTables } from "./footprint.ts";
import type { Block } from "./lock-wait.ts";
import type { Minimised } from "./minimised.ts";
import type { Outbound, OutboundCall } from "./outbound.ts";
import type { RecordedRuleReading } from "./owner-rules.ts";
import type { RecoveryCheck } from "./recovery.ts";
import type { RelatedGroup } from "./related.ts";
import type { Remedy } from "./repeat.ts";
import type { RouteDeal } from "./route-deal.ts";
import type { RouteList } from "./route-list.ts";
import type { ScriptTry } from "./script-plan.ts";
import type { Batch } from "./sequence.ts";
import type { ServiceCrash } from "./service-crash.ts";
import type { SkipKind } from "./skip-kind.ts";
import type { Spending } from "./spending.ts";
import type { Trace } from "./trace.ts";
import type { TableReading } from "./writes.ts";

/** An attempt with its outcome. Copy it field by field: some fields are getters, which `{ ...recorded }` omits. */
export interface Recorded {
  readonly attempt: Attempt;
  readonly invokedAt: Micros;
  /** Infinity if the history does not say how the attempt ended. */
  readonly completedAt: Micros;
  readonly outcome: Outcome;
  /** Caches the result of `work` per history, because nearly every invariant checks whether an attempt succeeded. */
  succeededIn?(history: History, work: (history: History, recorded: Recorded) => boolean): boolean;
}

/** The attempts of one key or of one operation. */
interface AttemptGroup {
  /** In order of invocation. */
  readonly attempts: readonly Recorded[];
  /** The distinct attempts. Attempts count as equal if they differ only in their id, replica, times, and outcome. */
  readonly kinds: readonly Attempt[];
  /** When the last attempt ended or, if its end is unknown, began. */
  readonly lastAt: Micros;
}

/** All attempts with the same key and the same scope: user, endpoint, and query. */
export interface KeyGroup extends AttemptGroup {
  readonly key: string;
  readonly caller: string;
  readonly endpoint: string;
  readonly query: string;
}

/** All attempts of one operation. */
export interface OperationRecord extends AttemptGroup {
  readonly operation: string;
  readonly reference: string;
}

/** The time during which a fault was active. */
export interface FaultWindow {
  readonly id: string;
  readonly fault: string;
  /** Null if the fault does not target a single replica. */
  readonly replica: number | null;
  /** For a fault of the network: the link that it affected. */
  readonly link: string | null;
  /** The operation and the phase that triggered the fault. Null if the fault had no trigger. */
  readonly operation: string | null;
  readonly phase: string | null;
  /** Before this time the fault was not active. */
  readonly from: Micros;
  /** From this time on the fault was certainly active. */
  readonly firedAt: Micros;
  readonly until: Micros;
  /** Describes what a one-time fault hit, if known. */
  readonly struck?: string;
  /** The maximum number of store connections that the fault cut, per replica. Absent if none were counted. */
  readonly connections?: readonly number[];
  /** The locks that blocked other requests while the fault paused a request. Absent if the stores reported none. */
  readonly blocks?: readonly Block[];
  /**
   * The scenario refuses each write in turn, and this is the last one that it tries. The operation may make more
   * writes.
   */
  readonly isLastTried?: boolean;
}

/** A snapshot of the service's effects and key records, taken during a scenario. */
export interface Observation {
  /** When the snapshot began. It includes all work that was complete by then. */
  readonly from: Micros;
  readonly at: Micros;
  readonly effects: ReadonlyMap<string, readonly Effect[]> | null;
  readonly records: readonly KeyRecord[] | null;
}

/**
 * A value from the last snapshot of the service's real state, or the reason why it is unknown. `absent` means that the
 * target file configures no source for it.
 */
export type GroundTruth<Value> =
  | { readonly known: true; readonly value: Value }
  | {
      readonly known: false;
      readonly absent: boolean;
      readonly reason: string;
      readonly kind?: SkipKind;
      /** The effects that were read, if the list is incomplete. */
      readonly atLeast?: ReadonlyMap<string, readonly Effect[]>;
    };

/** One interleaving of the statements of two requests, as it was run. */
export type RunInterleaving = Omit<Extract<Event, { type: "order" }>, "type" | "at" | "scenario"> & {
  /** The statements, in the order in which the store received them. */
  readonly steps: readonly InterleavingStep[];
};

export type InterleavingStep = Omit<Extract<Event, { type: "statement" }>, "type">;

/** How many interleavings of one pair of requests there are, and how many were run. */
export type Explored = Omit<Extract<Event, { type: "explored" }>, "type" | "at" | "scenario">;

export interface ScenarioFacts {
  readonly id: string;
  readonly title: string;
  readonly requirement: string;
  readonly exercises: readonly string[];
  /** Only for `fuzz`: its generated sequences. */
  readonly batch?: Batch;
  /** The environment in which the scenario ran. */
  readonly stage: StageName;
  /** Why the scenario was skipped, or null. */
  readonly skipped: string | null;
  readonly skipKind?: SkipKind;
  /** The scenario was skipped because the environment lacks something that it needs. */
  readonly isLacking: boolean;
  /** The time budget ran out after the scenario had started. */
  readonly isCutShort?: true;
  readonly finished: boolean;
  /** The number of bursts whose requests never overlapped, even after repeats. */
  readonly unraced: number;
  /** The start and end times are null if the scenario did not start or did not finish. */
  readonly startedAt: Micros | null;
  readonly finishedAt: Micros | null;
  /** The repeats of the scenario, in order. Absent if it ran once. */
  readonly repeats?: readonly RecordedRepeat[];
}

export interface RecordedRepeat {
  /** When the previous try ended. */
  readonly after: Micros;
  readonly at: Micros;
  readonly reason: string;
  readonly remedy: Remedy;
}

/** The history of one scenario. */
export interface History {
  readonly run: RunFacts;
  readonly contract: Contract;
  readonly scenario: ScenarioFacts;
  readonly attemptCount: number;
  /** The attempts, in the order in which they were sent. Responses keep only the headers that an invariant may read. */
  readonly attempts: readonly Recorded[];
  readonly groups: readonly KeyGroup[];
  readonly operations: readonly OperationRecord[];
  readonly receipts: readonly RaceReceipt[];
  /** What the service did during the scenario. Recorded only in the trials that minimise a failure. */
  readonly trace?: Trace | undefined;
  /** The results of operations that finish after their response. */
  readonly jobs: readonly Job[];
  /** The interleavings that were run, and how many there are. */
  readonly interleavings: readonly RunInterleaving[];
  readonly explored: readonly Explored[];
  /** The groups of related messages that the scenario ran. Absent if there are none. */
  readonly related?: readonly RelatedGroup[];
  /** Only in a load test: the markers of operations whose follow-up message failed and was sent again. */
  readonly resent?: ReadonlySet<string>;
  /**
   * The keys that stayed blocked until their client gave up, by operation. Absent if there are none, and in load
   * tests.
   */
  readonly blockedKeys?: ReadonlyMap<string, BlockedKey>;
  readonly faults: readonly FaultWindow[];
  /** Faults of the other scenarios in the same environment. Their consequences may last for a while. */
  readonly otherFaults: readonly FaultWindow[];
  /** The histories of all scenarios in the same environment, including this one. They all reference the same array. */
  readonly environment: readonly History[];
  /** The checks that new operations succeed after the last fault. */
  readonly recoveries: readonly RecoveryCheck[];
  /** The times of the run in which the machine lacked CPU, in order. */
  readonly busy: Extract<Event, { type: "busy" }>["spans"];
  /** Descriptions of the faults that never fired. */
  readonly missedFaults: readonly string[];
  /** The faults that could not fire, because the service's own reconciliation job handled the operation first. */
  readonly forestalledFaults: readonly { readonly fault: string; readonly words: string }[];
  /** Descriptions of the faults whose triggering step the service never executes. */
  readonly absentFaults?: readonly string[];
  /** A fault that found nothing to act on, and why. Left out if there is none. */
  readonly impossibleFault?: { readonly at: Micros; readonly reason: string } | undefined;
  /** The snapshots of effects and key records that were taken during the scenario, in order. */
  readonly observations: readonly Observation[];
  /** The effects of each operation, by its marker. They come from the environment's last snapshot. */
  readonly effects: GroundTruth<ReadonlyMap<string, readonly Effect[]>>;
  /** The totals of each operation by marker, from the same reading as `effects`. */
  readonly totals: GroundTruth<ReadonlyMap<string, Effect>>;
  /** The writes of each operation. `withFootprints` sets this if a database change stream recorded them. */
  readonly footprints?: Footprints;
  /** The states of the stored records of each key, from the same snapshot as `effects`. */
  readonly records: GroundTruth<ReadonlyMap<string, readonly string[]>>;
  /** The keys whose record is unfinished and never expires, from the same snapshot as `effects`. */
  readonly endlessKeys: ReadonlySet<string>;
  /** The calls to the processor and to dependencies, by marker. */
  readonly calls: GroundTruth<ReadonlyMap<string, readonly OutboundCall[]>>;
  /** All calls to dependencies in this environment. Null if none were recorded. */
  readonly outbound: Outbound | null;
  /** The results of the user-defined `rules` in this environment, in order. Absent if there are none. */
  readonly ruleReadings?: readonly RecordedRuleReading[] | undefined;
  /** When the ground truth was last read, or null. */
  readonly lastReadAt: Micros | null;
  /**
   * Frees the memory of `attempts`, `groups`, and `operations`. Call it after judging the scenario, because any later
   * access rebuilds them.
   */
  putAway(): void;
}

/** A whole run, with one history for each scenario. Scenarios never share a key. */
export interface RunHistory {
  readonly run: RunFacts | null;
  readonly scenarios: readonly History[];
  /** The last reading of the change streams of each environment. Left out if no table was watched. */
  readonly tables?: ReadonlyMap<StageName, TableReading>;
  /** A summary of the observed table writes. `withFootprints` sets it. */
  readonly watchedTables?: WatchedTables;
  /** What the run sent to the service. Set only if Idemproof did not start that service. */
  readonly spending?: Spending;
  /** The trials that minimised the run's failures, and their results. Absent if there were none. */
  readonly experiments?: { readonly trials: RunHistory; readonly results: readonly Minimised[] };
  /** The scripts that the run has tried for its failures. Absent if there were none. */
  readonly scripts?: readonly ScriptTry[];
  /** The source excerpts that the run's failures and questions point to. */
  readonly code?: readonly SourceExcerpt[] | undefined;
  /** How a shard has divided the routes of each journey. Absent without shards. */
  readonly deals?: readonly RouteDeal[];
  /** The routes that `--since` has selected in each journey. It is absent without that option. */
  readonly selections?: readonly JourneySelection[];
  /** The findings that the merge base has too. Present only if `--against` has run the base. */
  readonly against?: BaseComparison | undefined;
  /**
   * The service's routes that write data. Present only if the run tests all routes of its journeys, and not a subset.
   */
  readonly routeList?: RouteList | undefined;
  /** The routes that no test sends, if the history has only their names, and no `routeList`. */
  readonly unreached?: readonly string[] | undefined;
  readonly durationMs: number;
  readonly attempts: number;
  /** How the run ended. `cut` means that the history is truncated. */
  readonly ending: Ending | "cut";
  readonly endingMessage: string | null;
  /** The run stopped with an error that cannot have caused its violations, so they still count. */
  readonly keepsFailures?: true;
  /** By how much the machine's wall clock was changed during the run. */
  readonly clockSetMs: number;
  /** When a part of the environment became unavailable. Null if no loss is known. */
  readonly lostAt: Micros | null;
  /** The exits of the service that the run did not cause. Absent if there were none. */
  readonly crashes?: readonly ServiceCrash[];
  /** The environments in which a replica failed to restart after a fault. Absent if there are none. */
  readonly failedRestarts?: readonly StageName[];
  /** Why the run cannot pass: the sandbox has blocked what may be the effect of a request. */
  readonly unseen?: readonly string[];
  /** Describes the unreadable parts of the history, which may have held evidence. */
  readonly damage: readonly string[];
  /** Events are missing in the middle of the history. They might have explained a violation. */
  readonly hasGaps: boolean;
  /**
   * Notes about what the sandbox blocked, and about data that was safe to ignore, such as events of an unknown type.
   */
  readonly notes: readonly string[];
}
