/** A journey as a load plays it, with the facts learned from its recordings and baseline runs. */

import type { Action } from "../../http/actions/action.ts";
import type { Responded } from "../../model/target/operation.ts";
import type { Refusals } from "../../model/target/refusals/refusals.ts";
import type { RouteAnswer } from "../../model/target/route-answer.ts";
import type { StepEvidence } from "./step-evidence.ts";
import type { Sums } from "./sums.ts";

export interface JourneyStep {
  readonly route: string;
  readonly script: Action;
  readonly response: Responded;
  /** How the service says no. */
  readonly refusals?: Refusals;
  readonly answer: RouteAnswer | undefined;
  /** The names of the request headers that hold the idempotency key. */
  readonly keyHeaders: readonly string[];
  /** The idempotency key in the recording. */
  readonly key?: string | undefined;
  /**
   * The request has a key or an event id, so even a duplicate that arrives after later requests must change nothing.
   */
  readonly hasKey: boolean;
  readonly isSigned: boolean;
  /** The fields of the body that the load may change under a used key. */
  readonly changeable: readonly string[];
  /** The request adds a row, and the users of the baseline runs each got other ids in their responses. */
  hasOwnIds?: boolean;
  /** The tables that this request changed in both recordings of the journey. */
  readonly places: readonly string[];
  /** The tables among `places` that got a new row. */
  readonly inserts: readonly string[];
  /** How long the recorded test waited before this request. */
  readonly waitMs: number;
  /** For a read that polls a background job: the response fields and values that show that the job has ended. */
  readonly awaited: readonly (readonly [pointer: string, value: string])[];
  /** Absent for a read. */
  evidence?: StepEvidence | undefined;
  /** The request must take effect only once, so the load sends duplicates and retries of it. */
  isOnce: boolean;
  /** The status of a repeat in a baseline run, and what it adds to the sums. */
  repeat?: { readonly status: number; readonly adds: Sums };
  /** What one request adds to the sums before its response. */
  unit: Sums;
}

export interface Journey {
  readonly name: string;
  steps: readonly JourneyStep[];
  /** What one user adds to the sums, including background work. */
  unit: Sums;
}

export function isRead({ script, places }: JourneyStep): boolean {
  return /^(GET|HEAD|OPTIONS)$/.test(script.method) && places.length === 0;
}

export function routesOf(steps: readonly JourneyStep[]): readonly string[] {
  return [...new Set(steps.map(({ route }) => route))];
}

export function lacksSecret({ isSigned, script }: JourneyStep): boolean {
  return isSigned && script.signer === undefined;
}
