/** The options of `load` from the command line or the API, and their conversion to a `LoadPlan`. */

import { randomInt } from "node:crypto";
import { Failure } from "../../core/fail.ts";
import { changeLimitOf, isChangeLimit } from "../../load/baseline/change-limit.ts";
import type { FaultId } from "../../load/fault-list.ts";
import { LOAD_MS_MAX, type LoadPlan, type LoadStage, type Mix, type Shape, STAGES_MAX } from "../../load/load-plan.ts";
import type { Pace } from "../../load/report/measurement.ts";
import { loadThresholdOf } from "../../load/thresholds.ts";
import { accessArguments, type EnvironmentChoices } from "../run/backends.ts";
import { SEED_MAX } from "../run/run-size.ts";
import type { ShardChoices } from "../shards/begin-shard.ts";

export interface LoadChoices extends EnvironmentChoices, ShardChoices {
  readonly rate?: number;
  readonly stages?: readonly LoadStage[];
  readonly connections?: number;
  readonly durationMs?: number;
  readonly pace?: Pace;
  readonly mix?: Partial<Mix>;
  readonly operation?: string;
  readonly route?: string;
  readonly budgetMs?: number;
  readonly thresholds?: readonly string[];
  /** The path of an earlier load.json. */
  readonly baseline?: string;
  /** `true` injects all faults that the target allows. */
  readonly faults?: boolean | readonly FaultId[];
  readonly timeoutMs?: number;
  readonly latenessMs?: number;
  /** In milliseconds since 1970. */
  readonly startAt?: number;
  readonly keepHistory?: boolean;
  readonly metricsPort?: number;
  /** If false, the load watches neither tables nor calls. */
  readonly watch?: boolean;
  readonly allowHost?: readonly string[];
  readonly reportDir: string;
}

export const DEFAULTS = {
  durationMs: { rate: 30_000, faults: 60_000, connections: 10_000, search: 10_000 },
  /**
   * Percentages of operations. Together they add less than 10 % more requests, so operations/s and requests/s stay
   * close.
   */
  mix: { duplicates: 4, retries: 3, mismatches: 1 },
  timeoutMs: 2_000,
  latenessMs: 100,
} as const;

/** A `--start-at` further in the future was probably written for another time zone. */
const WAIT_MS_MAX = 3_000_000;

/** Throws a `usage` failure for options that do not fit together. */
export function planOf(choices: LoadChoices): LoadPlan {
  const { faults = [], shard, startAt } = choices;
  const shape = shapeOf(choices);
  const mix = { ...DEFAULTS.mix, ...choices.mix };
  const share = mix.duplicates + mix.retries + mix.mismatches;
  if (share > 100) throw new Failure("usage", `--mix: found shares that add up to ${share} %, expected at most 100 %`);
  checkStart(choices, shape);
  const thresholds = (choices.thresholds ?? []).filter((text) => !isChangeLimit(text)).map(loadThresholdOf);
  if (thresholds.some(({ figure }) => figure === "recovery") && shape.mode !== "search" && !hasFaults(choices)) {
    throw new Failure("usage", "found a threshold for the recovery, but this load injects no fault. Add --faults");
  }
  return {
    shape,
    pace: choices.pace ?? "constant",
    mix,
    route: choices.route,
    seed: choices.seed ?? (shard !== undefined && startAt !== undefined ? startAt % SEED_MAX : randomInt(SEED_MAX)),
    timeoutMs: choices.timeoutMs ?? DEFAULTS.timeoutMs,
    lateMicrosMax: (choices.latenessMs ?? DEFAULTS.latenessMs) * 1000,
    thresholds,
    changeLimits: changeLimitsOf(choices),
    faults: faults === true ? "all" : faults || [],
    shard: shard ?? { index: 1, count: 1 },
    startAt: startAt ?? null,
    keepsAll: choices.keepHistory ?? false,
    watches: choices.watch ?? true,
  };
}

function changeLimitsOf({ thresholds = [], baseline, shard }: LoadChoices): LoadPlan["changeLimits"] {
  const limits = thresholds.filter(isChangeLimit).map(changeLimitOf);
  // Shards need no baseline yet, because it can be given to `merge`.
  if (limits.length === 0 || baseline !== undefined || (shard?.count ?? 1) > 1) return limits;
  throw new Failure("usage", "found a threshold that names the baseline, but no baseline. Add --baseline <load.json>");
}

function hasFaults({ faults }: LoadChoices): boolean {
  return faults === true || (faults || []).length > 0;
}

function shapeOf(choices: LoadChoices): Shape {
  const { rate, stages, connections, durationMs, budgetMs } = choices;
  const shapes = { rate, stages, connections, budget: budgetMs };
  const given = Object.entries(shapes).flatMap(([name, value]) => (value ? `--${name}` : []));
  if (given.length > 1) throw new Failure("usage", `found ${given.join(" and ")}, expected only one of them`);
  if (stages !== undefined) {
    if (durationMs === undefined) return { mode: "stages", stages: checkedStages(stages) };
    throw new Failure(
      "usage",
      "found --stages and --duration, expected only --stages: each stage has its own duration",
    );
  }
  const usual = DEFAULTS.durationMs;
  if (connections !== undefined) {
    return {
      mode: "connections",
      connections,
      durationMs: durationMs ?? (hasFaults(choices) ? usual.faults : usual.connections),
    };
  }
  if (rate === undefined) return { mode: "search", durationMs: durationMs ?? usual.search, budgetMs };
  return {
    mode: "rate",
    stages: [{ rate, durationMs: durationMs ?? (hasFaults(choices) ? usual.faults : usual.rate) }],
  };
}

function checkedStages(stages: readonly LoadStage[]): readonly LoadStage[] {
  const totalMs = stages.reduce((sum, { durationMs }) => sum + durationMs, 0);
  if (totalMs >= 1_000 && totalMs <= LOAD_MS_MAX && stages.length <= STAGES_MAX && stages.some(({ rate }) => rate > 0))
    return stages;
  throw new Failure(
    "usage",
    `--stages: expected at most ${STAGES_MAX} stages that take 1s to 24h together, and a rate above 0 in one of them`,
  );
}

function checkStart({ shard, startAt }: LoadChoices, shape: Shape): void {
  if (shape.mode === "search" && (shard !== undefined || startAt !== undefined)) {
    const flag = shard === undefined ? "--start-at" : "--shard";
    throw new Failure(
      "usage",
      `found ${flag} without --rate, --stages, or --connections, expected one of them: shards cannot share a search for the highest rate`,
    );
  }
  if (shard !== undefined && shard.count > 1 && startAt === undefined) {
    throw new Failure(
      "usage",
      "found --shard without --start-at. Give all shards the same time, a minute or so ahead, such as --start-at 2030-01-31T12:00:00Z",
    );
  }
  if (shape.mode === "connections" && shape.connections < (shard?.count ?? 1)) {
    throw new Failure(
      "usage",
      `found --connections ${shape.connections} for ${shard?.count} shards, expected at least one for each`,
    );
  }
  if (startAt !== undefined && startAt - Date.now() > WAIT_MS_MAX) {
    const times = `found ${new Date(startAt).toISOString()}, and it is ${new Date().toISOString()} now`;
    throw new Failure("usage", `--start-at: ${times}. Expected a time within ${WAIT_MS_MAX / 60_000} minutes`);
  }
}

/**
 * Maps each command-line flag that affects the traffic or its checks to its values. Omits options that were not set.
 */
export function flagsOf(choices: LoadChoices): Readonly<Record<string, readonly string[]>> {
  const { rate, stages, connections, durationMs, pace, mix, operation, thresholds, faults, timeoutMs, latenessMs } =
    choices;
  const seconds = (ms: number): string => `${ms / 1000}s`;
  const flags = {
    "--rate": rate,
    "--stages": stages?.map((stage) => `${seconds(stage.durationMs)}:${stage.rate}`).join(","),
    "--connections": connections,
    "--duration": durationMs && seconds(durationMs),
    "--pace": pace,
    "--mix":
      mix &&
      Object.entries({ ...DEFAULTS.mix, ...mix })
        .map(([name, share]) => `${name}=${share}`)
        .join(","),
    "--operation": operation,
    "--route": choices.route,
    "--budget": choices.budgetMs && seconds(choices.budgetMs),
    "--threshold": thresholds,
    "--fault": typeof faults === "object" ? faults : undefined,
    "--timeout": timeoutMs && `${timeoutMs}ms`,
    "--lateness": latenessMs && `${latenessMs}ms`,
  };
  return Object.fromEntries(
    Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, [value].flat().map(String)]])),
  );
}

/** The arguments that repeat the whole load in one process. */
export function argumentsOf(choices: LoadChoices, seed: number): readonly string[] {
  return [
    ...Object.entries(flagsOf(choices)).flatMap(([flag, values]) => values.flatMap((value) => [flag, value])),
    ...(choices.faults === true ? ["--faults"] : []),
    ...(choices.baseline === undefined ? [] : ["--baseline", choices.baseline]),
    ...(choices.watch === false ? ["--no-watch"] : []),
    ...["--seed", String(seed)],
    ...accessArguments(choices),
  ];
}
