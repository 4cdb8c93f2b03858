/** What happens to one fresh object, as data. The groups of a target file and Stripe's flows have the same steps. */

import type { SqliteWrite } from "./controls.ts";
import type { FaultForm } from "./fault-form.ts";
import type { RelatedTrial, TrialKind } from "./related.ts";

/** `unknown-type`: no receiver knows the type of the event. `equal-times`: all events have one timestamp. */
export type Variant = "plain" | "unknown-type" | "equal-times";

export interface TrialPlan {
  readonly kind: TrialKind;
  /** Such as `return-page, then payment-succeeded`. */
  readonly words: string;
  /** The parts of `words`, mostly one for each step. Older histories lack them. */
  readonly phrases?: readonly string[];
  readonly steps: readonly ObjectStep[];
  /** Default: `plain`. */
  readonly variant?: Variant;
  /** What happens at the sender. Default: its main story. */
  readonly story?: string;
  /** The event of the setup that is kept back, until a step delivers it. */
  readonly withheld?: string;
  /** Only on a checkpoint, with a `story`: it begins `after` a later request of the journey, or after so many `repeats`. */
  readonly start?: AfterRequest | AfterRepeats;
  /** Only on a checkpoint: for how long its client retries. Default: as the target file says. */
  readonly patienceMs?: number;
  /** Only on a checkpoint: its repeat goes to the second replica, although a clean play differs there. */
  readonly crossesReplicas?: true;
  /** Only on a checkpoint: the request that has taken the last place comes again. */
  readonly isRetryAtLimit?: true;
  /** Only on a checkpoint: it waits this long at its end, even if it is right, because a write comes late. */
  readonly waitsMs?: number;
  /** Only on a checkpoint: it fails only now and then, so `again` plays it several times. */
  readonly isIntermittent?: true;
  /** Only on a checkpoint: the clean sequences that it may equal. Default: those that explain its responses. */
  readonly expects?: readonly (readonly string[])[];
}

/** A step leaves out a member that its object does not have. A trial whose hold or fault is not reached is not judged. */
export type ObjectStep =
  /** At once. They go to one replica or to several: a lock in the process may hide a race, and a cache may cause one. */
  | {
      readonly do: "deliver";
      readonly members: readonly string[];
      readonly isOneReplica?: boolean;
      /** Only on a checkpoint: the jobs end, so much time passes, and the polls run, before any member is sent. */
      readonly agedMs?: number;
    }
  /** The others arrive one after another while the member's handler is held. Those that do not exist yet follow it. */
  | { readonly do: "hold"; readonly member: string; readonly at: HoldPoint; readonly meanwhile: readonly string[] }
  /**
   * Only on a checkpoint: the second member runs while the first waits at this point. Without one, the next poll runs.
   * `pauseMs`: before that, the stored times become so much older, so that the lease of the first one expires.
   */
  | {
      readonly do: "overtake";
      readonly members: readonly string[];
      readonly at: HandlerPoint;
      readonly isAfter?: true;
      readonly pauseMs?: number;
      /** The first one goes on as soon as the second one has passed the same point, so both work at once. */
      readonly untilPassed?: true;
      /** If the second one has succeeded meanwhile, the statement or call of the first one fails. */
      readonly thenFails?: true;
      /** The second one waits before this point until the first one has its response. */
      readonly otherWaitsAt?: HandlerPoint;
      /** So much time passes before the first member is sent. */
      readonly agedMs?: number;
    }
  /** The statements of two members run in this order. */
  | { readonly do: "interleave"; readonly members: readonly string[]; readonly moves: readonly string[] }
  /**
   * The member's handler gets the fault once. Its sender then delivers it until it is acknowledged. `hasDuplicate`: a
   * second request arrives while the handler is held at the fault, and its response counts too.
   */
  | {
      readonly do: "fail";
      readonly member: string;
      readonly fault: HandlerFault;
      readonly hasDuplicate?: boolean;
      /** Only on a checkpoint: so much time passes before the member is sent. */
      readonly agedMs?: number;
    };

/** `call`: each response of the sender's API. A `commit` counts from 1, among those that publish one of the `tables`. */
export type HoldPoint = "call" | { readonly commit: number; readonly tables?: readonly string[] };

/** Something that a handler was seen to do. */
export interface HandlerPoint {
  /** A `write` changes rows. A `commit` publishes them. A `call` has an effect at a dependency, and a `lookup` has none. */
  readonly kind: "write" | "commit" | "call" | "lookup" | "read" | "response";
  /** The table or the route. */
  readonly place: string;
  /** No proxy sees the statements of SQLite, so a write there is known by what it does to its table. */
  readonly verb?: SqliteWrite["verb"];
  /** Only from the store proxy. `nth` counts the statements of this name, from 1. */
  readonly statement?: { readonly name: string; readonly nth: number };
  /** The same by its verb and tables alone. That finds a statement whose text varies, as with a random alias. */
  readonly outline?: { readonly name: string; readonly nth: number };
  /** For a call, and for any point on a checkpoint: which one of its kind at this place, from 1. */
  readonly nth?: number;
  /** The commit of a write outside of a transaction. The handler cannot tell the two apart. */
  readonly isImplicit?: boolean;
  /** Only on a checkpoint: it comes after the response. */
  readonly isLate?: true;
}

export interface HandlerFault {
  readonly id: NonNullable<RelatedTrial["fault"]>["id"];
  readonly at: HandlerPoint;
  /** Only on a checkpoint. */
  readonly form?: FaultForm;
  /**
   * The owner has promised more than "no harm" for this form: a decline is final, a job that gives up frees its key, or
   * a retry after a disconnect queries the status before it calls again.
   */
  readonly isStrict?: true;
  /** Only for a kill. Default: it comes before the point. */
  readonly isAfter?: boolean;
  /** Only on a checkpoint: its process is killed when it has handled the fault, and before its own retry. */
  readonly thenKills?: true;
  /** The route of a call from which no commit parts the fault. */
  readonly besideCall?: string;
}

/** What a command looks for in each group, for `ms`. `fuzz` adds random trials. `explore` runs only interleavings. */
export interface GroupSearch {
  readonly do: "fuzz" | "explore";
  readonly ms: number;
  readonly seed: number;
}

/** Two handlers are at work at once. */
export function isOverlap(step: ObjectStep): boolean {
  return step.do === "fail" ? step.hasDuplicate === true : step.do !== "deliver" || step.members.length > 1;
}

/** A number in the body of a request is so many times larger than in the recording. */
export interface RaisedAmount {
  readonly field: string;
  readonly times: number;
}

/** A trial begins after this request of the journey. */
export interface AfterRequest {
  readonly after: string;
  /** So much time has passed since, and the cleanup has run. */
  readonly agedMs?: number;
  /** The database has crashed and recovered since. */
  readonly hasCrashed?: true;
}

/** A trial begins after so many requests of its kind. */
export interface AfterRepeats {
  readonly repeats: number;
  readonly raised?: RaisedAmount;
  /** Each request acts on its own one of so many objects. `raised` is then about the request that makes them. */
  readonly objects?: number;
  /** Without it, the service then accepts only one more. */
  readonly hasRoom?: true;
}

/** Two requests race for the last place. */
export function isRaceForLimit({ start }: TrialPlan): boolean {
  return start !== undefined && "repeats" in start && !start.hasRoom;
}
