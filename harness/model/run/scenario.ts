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
import type { RouteChoice } from "./route-choice.ts";
import type { Batch } from "./sequence.ts";
import type { Skip } from "./skip-kind.ts";
import type { StatementPlace } from "./statement-fault.ts";
import type { GroupSearch, TrialPlan } from "./trial-plan.ts";
import type { Work } from "./work.ts";

/** The only scenario of a bench. The bench runs it itself; `--only` does not know it. */
export const BENCH_SCENARIO = "bench";
/** The only scenario in each history of a load. */
export const LOAD_SCENARIO = "load";

export interface Scenario {
  /** The same as the file's name. */
  readonly id: string;
  readonly title: string;
  /** What the target is expected to do, in one sentence. */
  readonly requirement: string;
  /** If none of these invariants found anything to check, the scenario is inconclusive. */
  readonly exercises: readonly InvariantId[];
  /** It needs little of the machine and affects no other scenario, so it runs at the same time as others. */
  readonly isBackground?: boolean;
  /** Its faults would affect other scenarios, so it runs in a faulty environment, which runs one scenario at a time. */
  readonly faulty?: boolean;
  /** A quick run of all scenarios leaves it out, unless it is part of the core. */
  readonly isLong?: boolean;
  /** For long scenarios: is it part of the core that every quick run of this target includes? Default: no. */
  readonly isCore?: (context: PlanContext) => boolean;
  /** Jobs that other faults have left behind would disturb it, so it runs before them. Only if it is `faulty`. */
  readonly runsFirst?: boolean;
  /** Some of its faults act on a link. Only for scenarios that are `faulty`. */
  readonly usesLinks?: boolean;
  /** It holds statements at the store proxy. Only for scenarios that are `faulty`. */
  readonly usesStoreProxy?: boolean;
  /** Its plan needs to know the work that follows a response. Only for scenarios that use the store proxy. */
  readonly usesWork?: boolean;
  /** It sends only requests that fail by design, so it also gets the operations whose plain request does. */
  readonly sendsFailures?: boolean;
  /** It sends one body twice to each operation, so the run first learns which operations accept that. */
  readonly repeatsBodies?: boolean;
  /** The defects of the zoo and the generator that it adds to the scenarios before it, per ten seconds. Higher runs first. */
  readonly yield?: number;
  /** The first unmet need skips the scenario, and the reference page lists all of them. Default: it needs nothing. */
  readonly needs?: readonly Need[];
  /** Only for `fuzz`: the generated sequences that the plan is made of. */
  readonly batch?: Batch;
  /** Called only if all needs are met. */
  plan(context: PlanContext): Plan;
}

export interface Need {
  /** Markdown for the reference page. */
  readonly text: string;
  /** Null if the target has it. */
  unmet(context: PlanContext): NoPlan | null;
}

/**
 * `skip`: why this target cannot be put into the situation. Or `lacking`: what the environment would need for it, which
 * makes the scenario inconclusive.
 */
export type NoPlan = Skip | { readonly lacking: string };

export type Plan = readonly Step[] | NoPlan;

export interface PlanContext extends LoadLimits {
  /** For values and timing only. It never chooses a fault, a phase, an operation, or a field. */
  readonly random: Random;
  /** A quick run of all scenarios, which injects only the faults of the core. */
  readonly isCoreOnly: boolean;
  /** The target accepts a second request with a marker that it already has. Some targets keep markers unique. */
  readonly repeatsReference: boolean;
  /** The target was seen to hold a duplicate of a request in flight, instead of telling it to wait. */
  readonly holdsDuplicates?: boolean;
  /** How often a race is repeated. */
  readonly rounds: number;
  /** How often a situation without a race is repeated. */
  readonly samples: number;
  /** Sizes of bursts, ascending. */
  readonly bursts: readonly [number, ...number[]];
  /** Barriers that can release a burst at this target, the simplest one first. */
  readonly barriers: readonly [Barrier, ...Barrier[]];
  readonly replicas: number;
  /** Idemproof can freeze the target's processes and resume them. */
  readonly canPause: boolean;
  readonly canKill: boolean;
  /** A replica can be started again with a wrong clock. */
  readonly canSkewClock: boolean;
  /** The target file describes another version of the target. */
  readonly canRedeploy: boolean;
  /** The target uses the environment's database. */
  readonly hasDatabase: boolean;
  /** Instead of that, a SQLite file can refuse writes. */
  readonly hasSqlite?: boolean;
  readonly canCrashDatabase: boolean;
  /** The names of its databases in the target file, such as `postgres.eu`. */
  readonly databases?: readonly string[];
  /** The databases that each of these faults can hit alone. */
  readonly canHit?: Readonly<Partial<Record<FaultStep["fault"], readonly string[]>>>;
  /** The target keeps its keys in a store that the environment started, such as Redis or MySQL. */
  readonly canRestartStore: boolean;
  /** That store removes keys when its memory is full. */
  readonly canEvict: boolean;
  /** That store can have a replica, which takes over. */
  readonly canFailOver: boolean;
  /** That store is Redis, and it holds all effects too. */
  readonly isRedisDatabase?: boolean;
  /** The target uses the environment's processor. */
  readonly hasProcessor: boolean;
  /** The target file names dependencies, whether or not the first requests called one. */
  readonly hasDependencies?: boolean;
  /** Whether faults can be injected on each link. */
  readonly links: Readonly<Record<LinkName, LinkState>>;
  /**
   * Phases come from what the target sends to its stores, so a missing phase means that the target does not have it.
   */
  readonly seesStatements: boolean;
  /** A write that cannot be matched to its request, in words. It may hide a phase. */
  readonly unrecognisedWrite?: string | undefined;
  /** How many interleavings to run, or why none can be run. */
  readonly interleavings: InterleavingLimits | Skip;
  /** `work.comesBackMs` of the target file. */
  readonly comesBackMs?: number | undefined;
  readonly callers: readonly [string, ...string[]];
  /** How many further credentials each caller has. Callers without any are left out. */
  readonly credentials: Readonly<Record<string, number>>;
  readonly endpoints: readonly [Endpoint, ...Endpoint[]];
  readonly contract: Contract;
  /** Only in the part of a file that runs related messages: the kinds of its groups. */
  readonly groups?: readonly GroupKind[];
}

/**
 * `absent`: the target has no such link. `lacking`: what the environment would need to inject faults on it, in words.
 * `skip`: why no fault can be injected on it.
 */
export type LinkState = "there" | "absent" | { readonly lacking: string } | Skip;

/** What a plan may know of one of the target's operations. */
export interface Endpoint {
  readonly name: string;
  /** JSON pointers of the fields that must be fingerprinted and that have another valid value. */
  readonly fields: readonly string[];
  /** Of these fields, those with values that look like the plain one and are not. */
  readonly variations: readonly FieldVariations[];
  /** JSON pointers of the texts in the body that may be of any length, as far as one can tell. */
  readonly texts: readonly string[];
  /** Spellings that mean the same request. */
  readonly spellings: readonly Spelling[];
  /** The number of pairs of similar but different requests in the target file. */
  readonly pairs: number;
  readonly hasInvalid: boolean;
  /** Its body has a list whose last item can be made invalid. */
  readonly hasList?: boolean;
  /** How its messages come, if it is a delivery and not a client's request. */
  readonly delivery: "webhook" | "queue" | null;
  /** Only for a delivery: the other endpoints that may get its events. */
  readonly subscribers?: readonly Subscriber[];
  readonly hasBody: boolean;
  /** Each operation acts on a resource of its own, which `setup` makes. */
  readonly hasSetup?: boolean;
  /** Two of its requests can have equal bodies on two resources, but only if they share the text of `${operation}`. */
  readonly canShareText?: boolean;
  readonly query: string | null;
  readonly slowMs: number | null;
  readonly canFail: boolean;
  /** Its plain requests were seen to write nothing to the database, so no write of it can be refused. */
  readonly writesNothing?: boolean;
  /** It was seen to accept a used marker. The context says this for the first endpoint. */
  readonly repeatsReference?: boolean;
  /** Its requests are signed. */
  readonly isSigned: boolean;
  /** The target file names a request with a large response. */
  readonly hasLarge: boolean;
  /** Phases at which faults can be placed, in order. */
  readonly phases: readonly string[];
  /** The statements of its plain requests at which the store proxy can inject a fault, in order. */
  readonly statements?: readonly StatementPlace[] | undefined;
  /** It calls the processor or a dependency. */
  readonly isDownstream: boolean;
  /** Its calls to dependencies at which faults can be placed. Left out if there are none. */
  readonly calls?: readonly CallSite[];
  /** Each of its calls, also reads and those after the response, in order. Left out if there are none. */
  readonly callPoints?: readonly CallPoint[];
  /** The route that stands for the call to the processor. */
  readonly usualCall?: string;
  /** What follows its response. Left out if nothing does, and until a scenario needs to know it. */
  readonly work?: Work | undefined;
  /** What the request that fails by design must take back. Left out if the target file names none. */
  readonly compensation?: Compensation;
  /** With this payload, a second operation on one resource makes a call of its own. */
  readonly secondOperation?: Payload;
}

/** The fault is healed after the steps, even if one of them throws. */
interface During {
  readonly do: "during";
  readonly fault: FaultStep;
  readonly steps: readonly Step[];
  /** The steps may never reach the fault. Nothing waits for it then, and the scenario is still complete. */
  readonly mayMiss?: true;
  /** These steps begin when the fault has fired or missed, and do not delay its end. */
  readonly meanwhile?: readonly Step[];
  /** The fault and its steps are left out unless this operation has a success. */
  readonly afterSuccessOf?: string;
}

/**
 * No operation is attempted again when its retention may be over: a target that has forgotten its key rightly executes it
 * once more.
 */
export type Step =
  /** One attempt after another. `only` is explained at `while-fired`. */
  | { readonly do: "send"; readonly attempts: readonly AttemptPlan[]; readonly only?: "begun" | "unanswered" }
  /**
   * All attempts are released in one tick. If none overlapped, the burst is repeated under new names, unless one was
   * sent before.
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
       * Other attempts should hold the keys of this burst. If all of them have their responses already, the fault
       * around the burst has missed them.
       */
      readonly meetsHolders?: true;
    }
  /** Starts all attempts at once and continues. `join` waits for them. `final`: the clients retry, as in `persist`. */
  | { readonly do: "start"; readonly attempts: readonly AttemptPlan[]; readonly until?: "final" }
  | { readonly do: "join" }
  /** Runs the lanes at the same time, and waits for all. `join` and `until-fired` see every lane. */
  | { readonly do: "together"; readonly lanes: readonly (readonly Step[])[] }
  /** Runs the interleavings of the statements of two requests, those with the fewest switches first. */
  | { readonly do: "interleavings"; readonly cases: readonly InterleavingPair[]; readonly limits: InterleavingLimits }
  /** Runs the trials of each group of this kind. `rounds`: how often a race is repeated. `withoutInterleavings`: why none can be run. */
  | {
      readonly do: "related";
      readonly kind: GroupKind;
      readonly rounds: number;
      readonly withoutInterleavings: string | null;
      /** It limits the search of a slow group, and ends one that has failed. */
      readonly isQuick?: true;
      /** Only this group runs, with its clean trials and these. */
      readonly only?: { readonly group: string; readonly trials: readonly TrialPlan[] };
      readonly search?: GroupSearch;
      /** Only for journeys. Default: all routes. */
      readonly chosen?: RouteChoice;
    }
  /** Clients that retry until they have a final response and obey Retry-After, all at the same time. */
  | { readonly do: "persist"; readonly attempts: readonly AttemptPlan[]; readonly only?: "begun" | "unanswered" }
  | During
  /**
   * Injects faults of one kind, one after another, until one does not fire. The first one must fire. The target decides
   * how many faults that takes, so later steps leave out the rest with `only`. `begun`: operations that were attempted.
   * `unanswered`: those of them without a final response. `inTime`: these steps also run between two faults when the
   * first operations would soon outlive their retention, after which a retry proves nothing. Faults with a `statement`
   * are known in advance, so all of them are injected, and each must fire unless it has `mayMiss`.
   */
  | { readonly do: "while-fired"; readonly injections: readonly During[]; readonly inTime?: readonly Step[] }
  /** `sinceFault`: the time counts from the last injection, so that the steps since then are a part of it. */
  | { readonly do: "wait"; readonly ms: number; readonly sinceFault?: true }
  /** Waits until every fault around this step has fired. A fault that never fires ends the wait after a time limit. */
  | { readonly do: "until-fired" }
  /**
   * Waits until the work of the last operation has taken its last step, or none for `quietMs`. `untilBack`: its job first
   * gets the time to come back.
   */
  | { readonly do: "settle"; readonly quietMs: number; readonly untilBack?: true }
  /** Reads the ground truth now. */
  | { readonly do: "observe" };

/** Two requests whose statements run in every interleaving. */
export interface InterleavingPair {
  readonly start: InterleavingStart;
  /**
   * Sent to the first and to the second replica. Their names are those of the first interleaving; each interleaving
   * gets new ones.
   */
  readonly pair: readonly [AttemptPlan, AttemptPlan];
  /** Both requests are equal, so it does not matter which of them begins. */
  readonly isSymmetric: boolean;
}

/**
 * An attempt as planned. The plan chooses the names, and the runner makes them unique to the run. In `key`,
 * `${uuid:NAME}` becomes the UUID of that name, and `${unique}` a text that is unique to the run.
 */
export interface AttemptPlan {
  /** The operation that this is an attempt of. */
  readonly operation: string;
  readonly endpoint: string;
  readonly caller: string;
  /** Default: a UUID made from the operation's name. Null: the request has no key. */
  readonly key?: string | null;
  /** The operation whose marker is sent. Default: its own. */
  readonly reference?: string;
  /** The operation whose `setup` it acts on, with the same marker. Default: its own. */
  readonly resourceOf?: string;
  readonly payload?: Payload;
  readonly withQuery?: boolean;
  /** Its key belongs to an operation on another resource. */
  readonly onOtherResource?: true;
  /** Default: replicas take turns. */
  readonly replica?: number;
  readonly condition?: Condition;
  /** Why the target may refuse the key. With `contract.key.malformed`, it must. */
  readonly malformed?: "empty" | "too-long" | "charset";
  /** The client also sends these of `contract.internalHeaders`, with the values given there. */
  readonly forged?: readonly string[];
  /** The client uses this one of its further credentials, counted from 0. */
  readonly credential?: number;
  /** If the operation finishes after its response, the client first waits until its job has ended. */
  readonly afterJob?: boolean;
  /** The age of the signature, or of the message by its `timestamp`. Default: it is new. */
  readonly signedMsAgo?: number;
  /** The request for a large response. */
  readonly large?: boolean;
  /** The client hangs up this many milliseconds after its request was released. */
  readonly abortAfterMs?: number;
  /** `abortAfterMs` counts from the moment when the fault at this operation fires. */
  readonly waitsUntilFired?: boolean;
  /**
   * The attempt is left out if its operation has a success, unless a fault was placed at the operation since then. In a
   * scenario with a fault, `plan/stopping-clients.ts` decides by default.
   */
  readonly stopsAtSuccess?: boolean;
  /** The request goes through the link on which faults of the client's network are injected. */
  readonly throughLink?: boolean;
}
