/**
 * A history is what a run recorded, arranged for the judge: attempts with their outcomes, grouped by effective key and
 * by operation, together with the ground truth. `history/` makes it, and nothing changes it afterwards.
 */

import type { Contract } from "../target/contract.ts";
import type { Job } from "../target/job.ts";
import type { Attempt, Micros, Outcome } from "../target/operation.ts";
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
import type { Batch } from "./sequence.ts";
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

/** Attempts that belong together. */
interface AttemptGroup {
  /** In order of invocation. */
  readonly attempts: readonly Recorded[];
  /** One attempt of each kind. Attempts of one kind differ only in their id, replica, times, and outcome. */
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
  /** Null: the fault does not target a single replica. */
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

/** A reading of the ground truth during a scenario. */
export interface Observation {
  /** When the reading began. It shows everything that was completed before. */
  readonly from: Micros;
  readonly at: Micros;
  readonly effects: ReadonlyMap<string, readonly Effect[]> | null;
  readonly records: readonly KeyRecord[] | null;
}

/**
 * What the last reading of the ground truth showed, or why it is unknown. `absent`: the target file names no such
 * source.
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
  /** In the order in which the store got them. */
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
  /** The number of bursts that never overlapped, however often they were repeated. */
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
  /** In order of invocation. Responses have only the headers that an invariant may read. */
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
  /** In a load: the markers of the operations with a follow-up that failed and was sent again. */
  readonly resent?: ReadonlySet<string>;
  /** By operation: the keys whose clients gave up. Left out if there are none, in a load, and by older releases. */
  readonly blockedKeys?: ReadonlyMap<string, BlockedKey>;
  readonly faults: readonly FaultWindow[];
  /** Faults of the other scenarios in the same environment. Their consequences may last for a while. */
  readonly otherFaults: readonly FaultWindow[];
  /** All scenarios in the same environment, including this one. They share the array. */
  readonly environment: readonly History[];
  /** The checks that new operations succeed after the last fault. */
  readonly recoveries: readonly RecoveryCheck[];
  /** The times of the run in which the machine lacked CPU, in order. */
  readonly busy: Extract<Event, { type: "busy" }>["spans"];
  /** Faults that never fired, in words. */
  readonly missedFaults: readonly string[];
  /** Faults that could not fire, because the target's own reconciler came first, in words. */
  readonly forestalledFaults: readonly { readonly fault: string; readonly words: string }[];
  /** Descriptions of the faults whose triggering step the service never executes. */
  readonly absentFaults?: readonly string[];
  /** A fault that found nothing to act on, and why. Left out if there is none. */
  readonly impossibleFault?: { readonly at: Micros; readonly reason: string } | undefined;
  /** Readings of the ground truth during the scenario, in order. */
  readonly observations: readonly Observation[];
  /** Effects by marker, from the last reading of the environment. */
  readonly effects: GroundTruth<ReadonlyMap<string, readonly Effect[]>>;
  /** The totals of each operation by marker, from the same reading as `effects`. */
  readonly totals: GroundTruth<ReadonlyMap<string, Effect>>;
  /** Set by `withFootprints`, where a change stream showed what the operations wrote. */
  readonly footprints?: Footprints;
  /** States of key records by key, from the same reading. */
  readonly records: GroundTruth<ReadonlyMap<string, readonly string[]>>;
  /** Keys whose record is unfinished and has no expiry, from the same reading. */
  readonly endlessKeys: ReadonlySet<string>;
  /** The calls to the processor and to dependencies, by marker. */
  readonly calls: GroundTruth<ReadonlyMap<string, readonly OutboundCall[]>>;
  /** The calls of this environment to dependencies. Null: none were recorded. */
  readonly outbound: Outbound | null;
  /** The results of the user-defined `rules` in this environment, in order. Absent if there are none. */
  readonly ruleReadings?: readonly RecordedRuleReading[] | undefined;
  /** When the ground truth was last read, or null. */
  readonly lastReadAt: Micros | null;
  /**
   * Frees the memory of `attempts`, `groups`, and `operations`. Later uses make these objects again, so call it when the
   * scenario is judged.
   */
  putAway(): void;
}

/** A whole run, with one history for each scenario. Scenarios never share a key. */
export interface RunHistory {
  readonly run: RunFacts | null;
  readonly scenarios: readonly History[];
  /** The last reading of the change streams of each environment. Left out if no table was watched. */
  readonly tables?: ReadonlyMap<StageName, TableReading>;
  /** Set by `withFootprints`. */
  readonly watchedTables?: WatchedTables;
  /** Only for a service that Idemproof did not start. */
  readonly spending?: Spending;
  /** The trials that minimised the run's failures, and their results. Absent if there were none. */
  readonly experiments?: { readonly trials: RunHistory; readonly results: readonly Minimised[] };
  readonly durationMs: number;
  readonly attempts: number;
  /** `cut`: the history ends before the run does. */
  readonly ending: Ending | "cut";
  readonly endingMessage: string | null;
  /** The run stopped with an error that cannot have caused its violations, so they still count. */
  readonly keepsFailures?: true;
  /** By how much the machine's wall clock was changed during the run. */
  readonly clockSetMs: number;
  /** When a part of the environment became unavailable. Null if no loss is known. */
  readonly lostAt: Micros | null;
  /** The environments in which a replica did not start again after a fault. Left out: none. */
  readonly failedRestarts?: readonly StageName[];
  /** Describes the unreadable parts of the history, which may have held evidence. */
  readonly damage: readonly string[];
  /** Events are missing in the middle of the history. They might have explained a violation. */
  readonly hasGaps: boolean;
  /** What the sandbox blocked, and what was ignored without loss, such as events of an unknown type. */
  readonly notes: readonly string[];
}
