/** A journey as a load plays it, with what the recordings and the clean plays have shown. */

import type { RouteAnswer } from "../../model/target/journeys.ts";
import type { Responded } from "../../model/target/operation.ts";
import type { ScriptStep } from "../../recordings/users/script.ts";
import type { StepEvidence } from "./step-evidence.ts";
import type { Sums } from "./sums.ts";

export interface JourneyStep {
  readonly route: string;
  readonly script: ScriptStep;
  readonly response: Responded;
  readonly answer: RouteAnswer | undefined;
  /** The headers that hold its key. */
  readonly keyHeaders: readonly string[];
  /** As it was recorded. */
  readonly key?: string | undefined;
  /** It has a key or an event id, so a copy that comes after later requests must change nothing either. */
  readonly hasKey: boolean;
  readonly isSigned: boolean;
  /** The tables that it changed in both recordings. */
  readonly places: readonly string[];
  /** Those of them that got a row. */
  readonly inserts: readonly string[];
  /** The test has waited for this long before it. */
  readonly waitMs: number;
  /** For a read: the fields that show that a job has ended, each with its value then. */
  readonly awaited: readonly (readonly [pointer: string, value: string])[];
  /** Left out for a read. */
  evidence?: StepEvidence | undefined;
  /** It gets duplicates and retries. */
  isOnce: boolean;
  /** What a repeat gets in a clean play, and what it adds. */
  repeat?: { readonly status: number; readonly adds: Sums };
  /** What one request adds before its response. */
  unit: Sums;
}

export interface Journey {
  readonly name: string;
  steps: readonly JourneyStep[];
  /** What one user adds, with all late work. */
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
