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

/** An attempt with its outcome. To copy it, name each value: some are getters, which `{ ...recorded }` leaves out. */
export interface Recorded {
  readonly attempt: Attempt;
  readonly invokedAt: Micros;
  /** Infinity if the history does not say how the attempt ended. */
  readonly completedAt: Micros;
  readonly outcome: Outcome;
  /** Calls `work` once for each history, and keeps its result. Nearly every invariant asks whether an attempt succeeded. */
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

/** All attempts that share a key, for a target that keeps scopes apart. */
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
  /** For a fault that was placed: the operation at which it fired, and at which phase. */
  readonly operation: string | null;
  readonly phase: string | null;
  /** Before this time the fault was not active. */
  readonly from: Micros;
  /** From this time on the fault was certainly active. */
  readonly firedAt: Micros;
  readonly until: Micros;
  /** A description of what it hit, if it fires once and that is known. */
  readonly struck?: string;
  /** For each replica, at most how many store connections it cut. Left out: none, or not counted. */
  readonly connections?: readonly number[];
  /** Locks that others waited for while it paused a request. Left out if the stores reported none. */
  readonly blocks?: readonly Block[];
  /** Of writes that are refused one after the other, this is the last that is tried. The operation may make more. */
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
      /** Only for effects: the part of a list that was read. */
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
  /** The environment in which it ran. */
  readonly stage: StageName;
  /** Why it was skipped, or null. */
  readonly skipped: string | null;
  readonly skipKind?: SkipKind;
  /** It was skipped because the environment lacks something. */
  readonly isLacking: boolean;
  /** It had begun, and the budget ended it. */
  readonly isCutShort?: true;
  readonly finished: boolean;
  /** The number of bursts that never overlapped, however often they were repeated. */
  readonly unraced: number;
  /** Null: it was not run, or not to its end. */
  readonly startedAt: Micros | null;
  readonly finishedAt: Micros | null;
  /** In order. Left out if it ran once. */
  readonly repeats?: readonly RecordedRepeat[];
}

export interface RecordedRepeat {
  /** When the try before it ended. */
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
  /** What the service did meanwhile. Only the trials of a failure have it. */
  readonly trace?: Trace | undefined;
  /** What became of the operations that finish after their response. */
  readonly jobs: readonly Job[];
  /** The interleavings that were run, and how many there are. */
  readonly interleavings: readonly RunInterleaving[];
  readonly explored: readonly Explored[];
  /** The groups of related messages that it ran. Left out if there are none. */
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
  /** The fresh operations after the last fault. */
  readonly recoveries: readonly RecoveryCheck[];
  /** The times of the run in which the machine lacked CPU, in order. */
  readonly busy: Extract<Event, { type: "busy" }>["spans"];
  /** Faults that never fired, in words. */
  readonly missedFaults: readonly string[];
  /** Faults that could not fire, because the target's own reconciler came first, in words. */
  readonly forestalledFaults: readonly { readonly fault: string; readonly words: string }[];
  /** Faults whose step the service does not take, in words. */
  readonly absentFaults?: readonly string[];
  /** A fault that found nothing to act on, and why. Left out if there is none. */
  readonly impossibleFault?: { readonly at: Micros; readonly reason: string } | undefined;
  /** Readings of the ground truth during the scenario, in order. */
  readonly observations: readonly Observation[];
  /** Effects by marker, from the last reading of the environment. */
  readonly effects: GroundTruth<ReadonlyMap<string, readonly Effect[]>>;
  /** What each operation adds up to, by marker, from the same reading. */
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
  /** The readings of the owner's rules in this environment, in order. Left out if there are none. */
  readonly ruleReadings?: readonly RecordedRuleReading[] | undefined;
  /** When the last reading was made. Null: never. */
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
  /** What minimised its failures. Left out if nothing did. */
  readonly experiments?: { readonly trials: RunHistory; readonly results: readonly Minimised[] };
  readonly durationMs: number;
  readonly attempts: number;
  /** `cut`: the history ends before the run does. */
  readonly ending: Ending | "cut";
  readonly endingMessage: string | null;
  /** The run has failed for a reason that cannot have caused its violations. */
  readonly keepsFailures?: true;
  /** By how much the machine's wall clock was changed during the run. */
  readonly clockSetMs: number;
  /** Since when a part of the environment was missing. Null: none was, or this is unknown. */
  readonly lostAt: Micros | null;
  /** The environments in which a replica did not start again after a fault. Left out: none. */
  readonly failedRestarts?: readonly StageName[];
  /** What could not be read and may have been evidence. */
  readonly damage: readonly string[];
  /** Something is missing before the end, and it could have explained a violation. */
  readonly hasGaps: boolean;
  /** What the sandbox blocked, and what was ignored without loss, such as events of an unknown type. */
  readonly notes: readonly string[];
}
