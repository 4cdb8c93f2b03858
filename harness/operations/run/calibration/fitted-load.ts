/** Derives the rounds, samples, and concurrency from the size of a run, and the timeout from the target's speed. */
import { type LoadLimits, type Speed, TIMEOUT_MS } from "../../../model/run/load.ts";
import type { SizeName } from "../../../model/target/size.ts";
import { scaled } from "../../plan/sizes.ts";
import type { RunSize } from "../plan-context.ts";
import { FAST_MS, SIZES } from "./sizing.ts";

/** The values that the user set explicitly. They override the values derived from the measured speed. */
export interface FixedLoad {
  readonly rounds?: number | undefined;
  readonly concurrency?: number | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface FittedLoad {
  /** The settings that override the default size of a run. */
  readonly size: LoadLimits & Partial<Pick<RunSize, "rounds" | "samples" | "concurrency">>;
  readonly timeoutMs: number;
}

/**
 * Limit for the time that the service needs for a large burst. It is well below five seconds, a common timeout for
 * locks and pools.
 */
const CROWD_MS_MAX = 1_500;
const CROWD_MIN = 10;
/**
 * The minimum number of rounds and samples. Two rounds cover both ways to release a burst, and two samples reach two
 * replicas.
 */
const REPEATS_MIN = 2;
const TIMEOUT_MS_MAX = 120_000;

export function fittedLoad(speed: Speed, name: SizeName, usual: RunSize, fixed: FixedLoad): FittedLoad {
  const chosen = SIZES[name];
  const concurrency = fixed.concurrency ?? chosen.concurrency;
  const timeoutMs = fixed.timeoutMs ?? timeoutOf(speed, concurrency);
  if (name === "full") {
    const hasRoom = speed.costMs <= FAST_MS || fixed.concurrency !== undefined;
    return {
      timeoutMs,
      size: hasRoom ? {} : { crowdMax: Math.max(CROWD_MIN, Math.floor(CROWD_MS_MAX / speed.costMs)) },
    };
  }
  const rounds = fixed.rounds ?? scaled(chosen, usual.rounds, REPEATS_MIN);
  // Keep three samples. With two or fewer, scenarios assume a quick run and skip some faults.
  const samples = Math.min(usual.samples, REPEATS_MIN + 1);
  return { timeoutMs, size: { rounds, samples, concurrency, inFlightMax: concurrency, share: chosen.share } };
}

/** The timeout is generous, because environments share the machine and a newly started process responds slowly. */
function timeoutOf({ latencyMs, costMs }: Speed, concurrency: number): number {
  const ms = 10 * latencyMs + (4 * concurrency + 50) * costMs;
  return Math.min(Math.max(TIMEOUT_MS, Math.ceil(ms / 1000) * 1000), TIMEOUT_MS_MAX);
}
