/** The plan of a trial as plain data. Journeys, groups of related messages, and Stripe flows share these steps. */

import type { BatchTrial } from "./batch.ts";
import type { SqliteWrite } from "./controls.ts";
import type { EffectBound } from "./effect-bound.ts";
import type { FaultForm } from "./fault-form.ts";
import type { FlowPlan } from "./flows.ts";
import type { Walk } from "./object-states.ts";
import type { RelatedTrial, TrialKind } from "./related.ts";
import type { RivalSetup, StoredEdit } from "./rivals.ts";

/**
 * How a trial modifies its events. `unknown-type` gives an event a type that no receiver knows. `equal-times` gives all
 * events the same timestamp.
 */
export type Variant = "plain" | "unknown-type" | "equal-times";

export interface TrialPlan {
  readonly kind: TrialKind;
  /** The trial's description, such as `return-page, then payment-succeeded`. */
  readonly words: string;
  /** The description split into phrases, mostly one per step. */
  readonly phrases: readonly string[];
  readonly steps: readonly ObjectStep[];
  /** Journeys only: the request whose `plainSteps` this baseline gives. */
  readonly tracedRequest?: string;
  /** How the events are modified. Default: `plain`. */
  readonly variant?: Variant;
  /**
   * The name of the initial state, or of a flow such as a renewal. Only trials with the same one are compared. Other
   * code calls it `initialState`. This field keeps its name because it is stored in histories.
   */
  readonly story?: string;
  /** An event from the setup that is not delivered until a step of the trial sends it. */
  readonly withheld?: string;
  /**
   * Journeys only: how to reach the trial's starting state,
   * `after` a later request of the test or after a number of `repeats`.
   */
  readonly start?: AfterRequest | AfterRepeats;
  /** Journeys only: how to make the second request of a race ready. It also gives the starting state. */
  readonly setup?: RivalSetup;
  /** Journeys only: the steps that bring an object into the starting state, and those that make the requests. */
  readonly walk?: Walk;
  /** Journeys only: the timed job that runs between a request and its repeat. */
  readonly cleanup?: string;
  /** Journeys only: describes the two customers' request sequences (flows) that this trial interleaves. */
  readonly flow?: FlowPlan;
  /** Journeys only: the tables that both rivals read and then change in one row. A failure names those first. */
  readonly contested?: readonly string[];
  /** Journeys only: for how long the client retries. Default: the target file's setting. */
  readonly patienceMs?: number;
  /**
   * Journeys only: send the duplicate to the second replica, even though that replica gives a different fault-free
   * result.
   */
  readonly crossesReplicas?: true;
  /** Journeys only: send each request to the first replica, because the second one is known to miss its keys. */
  readonly staysOnReplica?: true;
  /** Journeys only: the trial retries the request that used up a limit, such as the last seat. */
  readonly isRetryAtLimit?: true;
  /** Journeys only: wait this long at the end for a delayed write, even if the state looks correct. */
  readonly waitsMs?: number;
  /** Journeys only: the trial fails intermittently, so the command `again` runs it several times. */
  readonly isIntermittent?: true;
  /** Journeys only: the request sequences whose baselines the trial may match. Default: those that fit its responses. */
  readonly expects?: readonly (readonly string[])[];
  /** Journeys only: the trial repeats an item of a batch. `expects` has the end after a success, and then after a refusal. */
  readonly batch?: BatchTrial;
  /** Journeys only: judges the trial in place of a baseline. */
  readonly bound?: EffectBound;
  /** Journeys only: the trial is a clean sequence, which only the `rules` of the target file can fail. */
  readonly isOfRules?: true;
}

/**
 * One step of a trial. A `member` is the name of a request or event, and is skipped if the tested object has no such
 * message. A trial that never reaches its pause or fault is not judged.
 */
export type ObjectStep =
  /**
   * Sends the requests simultaneously, to one replica or to several. Both cases matter: an in-process lock may hide a
   * race, and a cache may cause one.
   */
  | {
      readonly do: "deliver";
      readonly members: readonly string[];
      readonly isOneReplica?: boolean;
      /** Journeys only: before sending, let jobs finish, simulate this much time, and let the polls run. */
      readonly agedMs?: number;
    }
  /**
   * Pauses the handler of `member`, and sends the messages of `meanwhile` in turn.
   * Events that do not exist yet are sent afterwards.
   */
  | { readonly do: "hold"; readonly member: string; readonly at: HoldPoint; readonly meanwhile: readonly string[] }
  /**
   * Journeys only: pauses the first request at `at` while the second request, or else the next poll, runs.
   * `pauseMs` first simulates that much time, so that the paused request's lease expires.
   * A third member is sent when the second has ended.
   */
  | {
      readonly do: "overtake";
      readonly members: readonly string[];
      readonly at: HandlerPoint;
      readonly isAfter?: true;
      readonly pauseMs?: number;
      /**
       * Keep the first request paused until the service times out and responds to it. If the service does not show its
       * timers, wait this long for that.
       */
      readonly timesOutWithinMs?: number;
      /** Resume the first request as soon as the second has passed the same statement, so that both run concurrently. */
      readonly untilPassed?: true;
      /** If the second request has succeeded in the meantime, fail the paused statement or call of the first. */
      readonly thenFails?: true;
      /** The second request fails at the step at which the first is paused. */
      readonly otherFails?: true;
      /**
       * The first request fails at this step, and half of `pauseMs` passes. The background job that recovers it then
       * pauses at `at`, for the other half.
       */
      readonly failsFirstAt?: HandlerPoint;
      /** Pause the second request before this step until the first request has its response. */
      readonly otherWaitsAt?: HandlerPoint;
      /** The time to simulate before the first request is sent. */
      readonly agedMs?: number;
    }
  /** Runs the statements of two requests in the order of `moves`. */
  | { readonly do: "interleave"; readonly members: readonly string[]; readonly moves: readonly string[] }
  /**
   * Injects the fault once into the handler of `member`, which is then retried until it succeeds.
   * `hasDuplicate`: a second request arrives while the handler is paused at the fault, and its response is judged too.
   */
  | {
      readonly do: "fail";
      readonly member: string;
      readonly fault: HandlerFault;
      readonly hasDuplicate?: boolean;
      /** Journeys only: the time to simulate before the request is sent. */
      readonly agedMs?: number;
    };

/**
 * Where to pause a handler: at each `call` to the webhook sender's API,
 * or at the nth `commit` (from 1) that changes one of the `tables`.
 */
export type HoldPoint = "call" | { readonly commit: number; readonly tables?: readonly string[] };

/** An observed step of a handler, such as a statement or a call, at which a trial can pause it or inject a fault. */
export interface HandlerPoint {
  /** A `write` changes rows. A `commit` publishes them. A `call` has an effect at a dependency, and a `lookup` has none. */
  readonly kind: "write" | "commit" | "call" | "lookup" | "read" | "response";
  /** The table of a statement, or the route of a call. */
  readonly place: string;
  /** Identifies a SQLite write by its kind, such as an insert, because no proxy can see SQLite's statements. */
  readonly verb?: SqliteWrite["verb"];
  /** The statement as the database proxy names it. `nth` counts the statements with this name, from 1. */
  readonly statement?: { readonly name: string; readonly nth: number };
  /** The statement's verb and tables, which still match when its text varies, as with a random alias. */
  readonly outline?: { readonly name: string; readonly nth: number };
  /**
   * The position, from 1, among the steps of the same kind on this table or route.
   * Set for calls, and for all steps of journeys.
   */
  readonly nth?: number;
  /** Marks the autocommit of a write outside a transaction. The handler sees the write and its commit as one step. */
  readonly isImplicit?: boolean;
  /** Journeys only: the step is background work after the response. */
  readonly isLate?: true;
}

export interface HandlerFault {
  readonly id: NonNullable<RelatedTrial["fault"]>["id"];
  readonly at: HandlerPoint;
  /** Journeys only: a special form of the fault, such as a deadlock or a declined payment. */
  readonly form?: FaultForm;
  /**
   * The target file promises a specific behaviour after this fault: a decline is final, a job that gives
   * up frees its idempotency key, or a retry after a disconnect asks for the status before it calls again.
   */
  readonly isStrict?: true;
  /** For a kill: whether it comes after the step. Default: before. */
  readonly isAfter?: boolean;
  /** Journeys only: kill the process after it has handled the fault, and before it retries internally. */
  readonly thenKills?: true;
  /** For the form `timeout`: the longest time for which the provider's response is held back. */
  readonly holdsMs?: number;
  /** The route of a dependency call next to the fault, with no commit between the two. */
  readonly besideCall?: string;
}

/**
 * Searches each group of related requests for failures, for `ms` milliseconds. `fuzz` adds random trials, and `explore`
 * runs only interleavings.
 */
export interface GroupSearch {
  readonly do: "fuzz" | "explore";
  readonly ms: number;
  readonly seed: number;
}

/** Whether the step makes two handlers run concurrently. */
export function isOverlap(step: ObjectStep): boolean {
  return step.do === "fail" ? step.hasDuplicate === true : step.do !== "deliver" || step.members.length > 1;
}

/** Multiplies a numeric field of the recorded request body by `times`. */
export interface RaisedAmount {
  readonly field: string;
  readonly times: number;
}

/** A starting state for a trial: the state after the journey's request named `after`. */
export interface AfterRequest {
  readonly after: string;
  /** The time to simulate after that request, followed by the service's cleanup of old keys. */
  readonly agedMs?: number;
  /** The database crashes and recovers before the trial begins. */
  readonly hasCrashed?: true;
  /** Redis evicts the keys of that request before the trial begins. */
  readonly hasEvicted?: true;
  /** The number of requests with other keys that come before the trial begins. */
  readonly otherKeys?: number;
}

/** A starting state that is reached by sending `repeats` similar requests first. */
export interface AfterRepeats {
  readonly repeats: number;
  readonly raised?: RaisedAmount;
  /**
   * Set if reaching a limit would take too many requests. The trial then changes the database directly instead of
   * sending the `repeats` requests.
   */
  readonly edit?: StoredEdit;
  /** The number of objects to create, one for each request. `raised` then applies to the request that creates them. */
  readonly objects?: number;
  /**
   * The trial does not test a limit, such as the last seat. If absent, the starting state leaves room for exactly one
   * more request. Other code calls this headroom. This field keeps its name because it is stored in files.
   */
  readonly hasRoom?: true;
}

/** Whether two requests race for the last unit of a limit, such as the last seat. */
export function isRaceForLimit({ start }: TrialPlan): boolean {
  return start !== undefined && "repeats" in start && !start.hasRoom;
}

/** Whether the trial pauses a request until the service times out. */
export function isOwnTimeout(plan: TrialPlan | undefined): boolean {
  return plan?.steps.some((step) => step.do === "overtake" && step.timesOutWithinMs !== undefined) ?? false;
}
