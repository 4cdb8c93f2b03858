/** What a load sends, and the limits that it checks. */

import type { Shard } from "../model/run/shard.ts";
import type { ChangeLimit } from "./baseline/change-limit.ts";
import type { FaultId } from "./fault-list.ts";
import type { LoadReport } from "./report/load-report.ts";
import type { Pace } from "./report/measurement.ts";
import type { LoadThreshold } from "./thresholds.ts";

/** The rate changes linearly from the previous stage's rate to this one. The first stage has a constant rate. */
export interface LoadStage {
  readonly durationMs: number;
  /** Operations per second, of all shards together. */
  readonly rate: number;
}

export type Shape =
  | { readonly mode: "rate" | "stages"; readonly stages: readonly LoadStage[] }
  /** `durationMs`: for how long the service must hold the rate that the search found. `budgetMs` limits the search. */
  | { readonly mode: "search"; readonly durationMs: number; readonly budgetMs?: number | undefined }
  | { readonly mode: "connections"; readonly connections: number; readonly durationMs: number };

export type Mix = LoadReport["load"]["mix"];

export interface LoadPlan {
  readonly shape: Shape;
  readonly pace: Pace;
  readonly mix: Mix;
  readonly seed: number;
  /** The value of `--route`: users play their journey only up to this route. */
  readonly route?: string | undefined;
  readonly timeoutMs: number;
  readonly lateMicrosMax: number;
  readonly thresholds: readonly LoadThreshold[];
  /** The thresholds that compare with an earlier load, such as `p99 < baseline + 10%`. */
  readonly changeLimits: readonly ChangeLimit[];
  /** `all` means every fault that the target allows. */
  readonly faults: readonly FaultId[] | "all";
  readonly shard: Shard;
  /** In milliseconds since 1970. If null, the load starts as soon as the target is ready. */
  readonly startAt: number | null;
  /** If true, no history file is deleted, however long the load runs. */
  readonly keepsAll: boolean;
  /** If false, the load watches neither tables nor calls. */
  readonly watches: boolean;
}

/** This limit is above the rate that one process can send. */
export const RATE_MAX = 100_000;
export const CONNECTIONS_MAX = 10_000;
export const STAGES_MAX = 100;
export const LOAD_MS_MAX = 24 * 3_600_000;
