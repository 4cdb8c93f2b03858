/**
 * A scenario is a named situation. It turns a seed into a plan: a list of steps that are data. The same seed gives the
 * same plan, so that a failing scenario can be run again.
 */

import type { Random } from "../../core/random.ts";
import type { Contract } from "../target/contract.ts";
import type { Subscriber } from "../target/fan-out.ts";
import type { Condition, Payload, Spelling } from "../target/operation.ts";
import type { FieldVariations } from "../target/payload.ts";
import type { GroupKind } from "../target/related.ts";
import type { Compensation } from "./compensation.ts";
import type { Barrier } from "./event.ts";
import type { FaultStep, LinkName } from "./fault.ts";
import type { InterleavingLimits, InterleavingStart } from "./interleaving.ts";
import type { InvariantId } from "./invariant.ts";
import type { LoadLimits } from "./load.ts";
import type { CallPoint, CallSite } from "./outbound.ts";
import type { Batch } from "./sequence.ts";
import type { Skip } from "./skip-kind.ts";
import type { StatementPlace } from "./statement-fault.ts";
import type { GroupSearch, TrialPlan } from "./trial-plan.ts";
import type { Work } from "./work.ts";

/** The id of a benchmark's only scenario. The benchmark runs it directly, so `--only` cannot select it. */
export const BENCH_SCENARIO = "bench";
/** The id of the only scenario in the history of a load test. */
export const LOAD_SCENARIO = "load";

export interface Scenario {
  /** Must equal the name of the scenario's file. */
  readonly id: string;
  readonly title: string;
  /** What the target is expected to do, in one sentence. */
  readonly requirement: string;
  /** The invariants that this scenario is meant to test. It is inconclusive if none of them finds anything to check. */
  readonly exercises: readonly InvariantId[];
  /** The scenario runs concurrently with others, because it needs few resources and does not affect them. */
  readonly isBackground?: boolean;
  /** The scenario's faults would affect others, so it runs in a separate environment with one scenario at a time. */
  readonly faulty?: boolean;
  /** A quick run of all scenarios skips this one, unless `isCore` returns true. */
  readonly isLong?: boolean;
  /** Whether every quick run of this target includes the scenario, despite `isLong`. Default: false. */
  readonly isCore?: (context: PlanContext) => boolean;
  /** Runs this `faulty` scenario before the others, because jobs left over from their faults would disturb it. */
  readonly runsFirst?: boolean;
  /** The scenario injects network faults. Requires `faulty`. */
  readonly usesLinks?: boolean;
  /** The scenario pauses statements at the store proxy. Requires `faulty`. */
  readonly usesStoreProxy?: boolean;
  /** The plan depends on the background work that follows a response. Requires `usesStoreProxy`. */
  readonly usesWork?: boolean;
  /** The scenario sends only requests that fail by design, so it also gets operations whose default request fails. */
  readonly sendsFailures?: boolean;
  /** It sends one body twice to each operation, so the run first learns which operations accept that. */
  readonly repeatsBodies?: boolean;
  /**
   * The priority: higher runs first. It counts the known defects (zoo and generator) that only this scenario adds to
   * the earlier ones, per ten seconds.
   */
  readonly yield?: number;
  /**
   * The preconditions. The first unmet one skips the scenario, and the reference page lists them all. Default: none.
   */
  readonly needs?: readonly Need[];
  /** Only for `fuzz`: the generated sequences that the plan is made of. */
  readonly batch?: Batch;
  /** Builds the steps. Called only if all preconditions in `needs` are met. */
  plan(context: PlanContext): Plan;
}

export interface Need {
  /** Markdown for the reference page. */
  readonly text: string;
  /** Returns null if the target meets this precondition. */
  unmet(context: PlanContext): NoPlan | null;
}

/**
 * Why a scenario has no plan. With `skip`, the situation is impossible for this target. With `lacking`, the environment
 * lacks something, and the scenario is inconclusive.
 */
export type NoPlan = Skip | { readonly lacking: string };

export type Plan = readonly Step[] | NoPlan;

export interface PlanContext extends LoadLimits {
  /** Use this only for values and timing, never to choose a fault, a phase, an operation, or a field. */
  readonly random: Random;
  /** True for a quick run of all scenarios, which injects only the core set of faults. */
  readonly isCoreOnly: boolean;
  /**
   * The service accepts a second request with the same marker (the value of `${operation}`). Some services require
   * markers to be unique.
   */
  readonly repeatsReference: boolean;
  /** The target was seen to block a concurrent duplicate, instead of telling it to retry later. */
  readonly holdsDuplicates?: boolean;
  /** Set for `--url`, where nothing can slow a request down. `requestMs` is the time that it takes by itself. */
  readonly direct?: { readonly requestMs: number; readonly hasOtherRequest: boolean };
  /** How often a race is repeated. */
  readonly rounds: number;
  /** How often a situation without a race is repeated. */
  readonly samples: number;
  /** Sizes of bursts, ascending. */
  readonly bursts: readonly [number, ...number[]];
  /** The ways to release concurrent requests together that work with this service, simplest first. */
  readonly barriers: readonly [Barrier, ...Barrier[]];
  readonly replicas: number;
  /** Idemproof can freeze the target's processes and resume them. */
  readonly canPause: boolean;
  readonly canKill: boolean;
  /** A replica can be started again with a wrong clock. */
  readonly canSkewClock: boolean;
  /** The target file describes another version of the target. */
  readonly canRedeploy: boolean;
  /** The service uses the database that Idemproof provides. */
  readonly hasDatabase: boolean;
  /** The target uses a SQLite file instead, which can be made to refuse writes. */
  readonly hasSqlite?: boolean;
  readonly canCrashDatabase: boolean;
  /** The names of the databases in the target file, such as `postgres.eu`. */
  readonly databases?: readonly string[];
  /** For each fault, the databases that it can hit individually. */
  readonly canHit?: Readonly<Partial<Record<FaultStep["fault"], readonly string[]>>>;
  /** The target keeps its keys in a store that the environment started, such as Redis or MySQL. */
  readonly canRestartStore: boolean;
  /** The key store evicts keys when its memory is full. */
  readonly canEvict: boolean;
  /** The key store can fail over to a replica. */
  readonly canFailOver: boolean;
  /** The key store is Redis, and it also holds all effects. */
  readonly isRedisDatabase?: boolean;
  /** The service calls Idemproof's mock payment processor. */
  readonly hasProcessor: boolean;
  /** The target file lists dependencies. True even if the sample requests called none of them. */
  readonly hasDependencies?: boolean;
  /** Whether faults can be injected on each link. */
  readonly links: Readonly<Record<LinkName, LinkState>>;
  /** Phases are derived from observed statements, so a missing phase really does not exist in the target. */
  readonly seesStatements: boolean;
  /** Describes a write that could not be attributed to its request. A phase may have gone undetected because of it. */
  readonly unrecognisedWrite?: string | undefined;
  /** How many interleavings to run, or why none can be run. */
  readonly interleavings: InterleavingLimits | Skip;
  /** The setting `work.comesBackMs`: how long an interrupted background job may take to be retried. */
  readonly comesBackMs?: number | undefined;
  readonly callers: readonly [string, ...string[]];
  /** How many further credentials each caller has. Callers without any are left out. */
  readonly credentials: Readonly<Record<string, number>>;
  readonly endpoints: readonly [Endpoint, ...Endpoint[]];
  readonly contract: Contract;
  /** The kinds of the groups of related messages. Set only in the part of a run that tests them. */
  readonly groups?: readonly GroupKind[];
}

/**
 * Whether faults can be injected on a network link:
 * - `there`: they can.
 * - `absent`: the service has no such link.
 * - `lacking`: describes what the environment would need.
 * - `skip`: explains why no fault can be injected.
 */
export type LinkState = "there" | "absent" | { readonly lacking: string } | Skip;

/** The facts about one of the target's operations that scenarios use to build their plans. */
export interface Endpoint {
  readonly name: string;
  /**
   * JSON pointers of the fields that the service must compare to detect a changed payload. Lists only fields with a
   * second valid value.
   */
  readonly fields: readonly string[];
  /** The `fields` that have look-alike values: similar to the default value, but different. */
  readonly variations: readonly FieldVariations[];
  /** JSON pointers of the body's text fields that appear to have no length limit. */
  readonly texts: readonly string[];
  /** Other ways to format the request without changing its meaning. */
  readonly spellings: readonly Spelling[];
  /** The number of pairs of similar but different requests in the target file. */
  readonly pairs: number;
  readonly hasInvalid: boolean;
  /** The body has a list whose last item can be made invalid. */
  readonly hasList?: boolean;
  /** How the messages of a delivery arrive. Null for a client's request. */
  readonly delivery: "webhook" | "queue" | null;
  /** Only for a message delivery: the other endpoints that may receive the same events. */
  readonly subscribers?: readonly Subscriber[];
  readonly hasBody: boolean;
  /** Each operation acts on a resource of its own, which `setup` makes. */
  readonly hasSetup?: boolean;
  /** Requests to two resources can have equal bodies, but only if they share the value of `${operation}`. */
  readonly canShareText?: boolean;
  readonly query: string | null;
  readonly slowMs: number | null;
  readonly canFail: boolean;
  /** Fault-free requests wrote nothing to the database, so there is no write to refuse. */
  readonly writesNothing?: boolean;
  /** It was seen to accept a used marker. The context says this for the first endpoint. */
  readonly repeatsReference?: boolean;
  readonly isSigned: boolean;
  /** The target file names a request with a large response. */
  readonly hasLarge: boolean;
  /** The steps of the handler at which faults can be injected, in order. */
  readonly phases: readonly string[];
  /** The statements of a fault-free request at which the store proxy can inject a fault, in order. */
  readonly statements?: readonly StatementPlace[] | undefined;
  /** The operation calls the processor or a dependency. */
  readonly isDownstream: boolean;
  /** The dependency routes at which faults can be injected. Absent if there are none. */
  readonly calls?: readonly CallSite[];
  /** All calls of the operation in order, including reads and calls after the response. Absent if there are none. */
  readonly callPoints?: readonly CallPoint[];
  /** The dependency route that counts as this operation's call to the payment processor. */
  readonly usualCall?: string;
  /** The background work after the response. Absent if there is none, or if no scenario has needed it yet. */
  readonly work?: Work | undefined;
  /** The calls that a request must undo when it fails by design. Absent if the target file has no such request. */
  readonly compensation?: Compensation;
  /** A payload with which a second operation on the same resource makes its own outgoing call. */
  readonly secondOperation?: Payload;
}

/** Runs `steps` with a fault injected. The fault is healed afterwards, even if a step throws. */
export interface During {
  readonly do: "during";
  readonly fault: FaultStep;
  readonly steps: readonly Step[];
  /**
   * The steps may never trigger the fault. The run then does not wait for it, and the scenario still counts as
   * complete.
   */
  readonly mayMiss?: true;
  /** Concurrent steps that start once the fault has fired or has missed its trigger. Healing does not wait for them. */
  readonly meanwhile?: readonly Step[];
  /** Skips the fault and its steps unless this operation has succeeded. */
  readonly afterSuccessOf?: string;
}

/**
 * One step of a plan. No step retries an operation whose retention may have ended, because the target may then
 * correctly execute it again.
 */
export type Step =
  /** Sends the attempts one after another. See `while-fired` for the meaning of `only`. */
  | { readonly do: "send"; readonly attempts: readonly AttemptPlan[]; readonly only?: "begun" | "unanswered" }
  /**
   * Releases all attempts in one tick. If none overlap, the burst is repeated with new operations, unless one of its
   * operations was sent before.
   */
  | {
      readonly do: "burst";
      readonly attempts: readonly AttemptPlan[];
      readonly only?: "begun";
      readonly barrier: Barrier;
      /**
       * The burst is useful even if its own attempts do not overlap, for example because other attempts hold the keys.
       */
      readonly mayMiss?: true;
      /**
       * Other attempts should still hold the keys of this burst. If they have all finished, the enclosing fault counts
       * as missed.
       */
      readonly meetsHolders?: true;
    }
  /**
   * Starts all attempts concurrently without waiting. A later `join` waits for them. With `until: "final"`, the clients
   * retry as in `persist`.
   */
  | { readonly do: "start"; readonly attempts: readonly AttemptPlan[]; readonly until?: "final" }
  | { readonly do: "join" }
  /**
   * Runs several lists of steps (`lanes`) concurrently, and waits for all. `join` and `until-fired` apply across all
   * lanes.
   */
  | { readonly do: "together"; readonly lanes: readonly (readonly Step[])[] }
  /** Runs the interleavings of the statements of two requests, those with the fewest switches first. */
  | { readonly do: "interleavings"; readonly cases: readonly InterleavingPair[]; readonly limits: InterleavingLimits }
  /**
   * Runs the trials of each group of this kind. `rounds` is how often a race is repeated. `withoutInterleavings` says
   * why no interleavings can run.
   */
  | {
      readonly do: "related";
      readonly kind: GroupKind;
      readonly rounds: number;
      readonly withoutInterleavings: string | null;
      /** Limits the search in a slow group, and stops a group that has failed. */
      readonly isQuick?: true;
      /** Runs only this group, with its baselines and the given trials. */
      readonly only?: { readonly group: string; readonly trials: readonly TrialPlan[] };
      readonly search?: GroupSearch;
    }
  /**
   * Runs one client per attempt, concurrently. Each retries until it gets a final response, and obeys `Retry-After`.
   */
  | { readonly do: "persist"; readonly attempts: readonly AttemptPlan[]; readonly only?: "begun" | "unanswered" }
  | During
  /**
   * Injects faults of one kind in turn, until one does not fire. The first must fire.
   *
   * The number of faults depends on the target, so later steps filter their operations with `only`. `begun` selects the
   * operations that were attempted, and `unanswered` selects those of them without a final response.
   *
   * The steps of `inTime` also run between two faults if the retention of the first operations is about to end, because
   * a later retry proves nothing.
   *
   * Faults with a `statement` are known in advance. All of them are injected, and each must fire unless it has
   * `mayMiss`.
   */
  | { readonly do: "while-fired"; readonly injections: readonly During[]; readonly inTime?: readonly Step[] }
  /** With `sinceFault`, the wait is measured from the last fault injection, so it includes the steps since then. */
  | { readonly do: "wait"; readonly ms: number; readonly sinceFault?: true }
  /** Waits until the faults of all enclosing `during` steps have fired, or until a timeout. */
  | { readonly do: "until-fired" }
  /**
   * Waits until the last operation's background work has finished, or has been idle for `quietMs`. With `untilBack`,
   * first allows time for its job to be retried.
   */
  | { readonly do: "settle"; readonly quietMs: number; readonly untilBack?: true }
  /** Takes a snapshot of the service's effects and key records. */
  | { readonly do: "observe" };

/** Two requests whose statements run in every interleaving. */
export interface InterleavingPair {
  readonly start: InterleavingStart;
  /**
   * The requests for the first and the second replica. The operation names apply to the first interleaving, and each
   * later one gets new names.
   */
  readonly pair: readonly [AttemptPlan, AttemptPlan];
  /** Both requests are equal, so it does not matter which of them begins. */
  readonly isSymmetric: boolean;
}

/**
 * A planned attempt. The plan chooses the names, and the runner makes them unique to the run. In `key`, the runner
 * replaces `${uuid:NAME}` with a UUID derived from NAME, and `${unique}` with a text that is unique to the run.
 */
export interface AttemptPlan {
  /** The operation that this is an attempt of. */
  readonly operation: string;
  readonly endpoint: string;
  readonly caller: string;
  /** The idempotency key, or null to send none. Default: a UUID derived from the operation's name. */
  readonly key?: string | null;
  /** The operation whose marker this attempt sends. Default: `operation`. */
  readonly reference?: string;
  /** The operation whose `setup` resource and marker this attempt uses. Default: `operation`. */
  readonly resourceOf?: string;
  readonly payload?: Payload;
  readonly withQuery?: boolean;
  /** The attempt's key belongs to an operation on another resource. */
  readonly onOtherResource?: true;
  /** The replica that receives the request. Default: round robin. */
  readonly replica?: number;
  readonly condition?: Condition;
  /** What is wrong with the key. The target may refuse it, and must do so if `contract.key.malformed` is set. */
  readonly malformed?: "empty" | "too-long" | "charset";
  /** The names of the `contract.internalHeaders` that the client forges, with the values given there. */
  readonly forged?: readonly string[];
  /** The index of the additional credential that the client uses, from 0. */
  readonly credential?: number;
  /** If the operation finishes after its response, the client first waits until its job has ended. */
  readonly afterJob?: boolean;
  /** The age of the signature, or of the message's `timestamp`. Default: 0. */
  readonly signedMsAgo?: number;
  /** Sends the request that gives a large response. */
  readonly large?: boolean;
  /** The client closes its connection this many milliseconds after sending the request. */
  readonly abortAfterMs?: number;
  /** Starts the `abortAfterMs` timer only when this operation's fault fires. */
  readonly waitsUntilFired?: boolean;
  /**
   * Skips the attempt if its operation has succeeded, unless a fault has targeted the operation since then. In a
   * scenario with a fault, `operations/plan/stopping-clients.ts` sets the default.
   */
  readonly stopsAtSuccess?: boolean;
  /** Sends the request through the proxy that injects network faults between the client and the service. */
  readonly throughLink?: boolean;
}

export type RelatedStep = Extract<Step, { do: "related" }>;
