/** Chooses the sizes and the timeout of a run from the speed of its target. */
import { type LoadLimits, type Speed, TIMEOUT_MS } from "../../model/run/load.ts";
import { scaled } from "../../plan/sizes.ts";
import type { RunSize } from "../plan-context.ts";

/** What the user has set. The measurement never changes it. */
export interface FixedLoad {
  readonly rounds?: number | undefined;
  readonly concurrency?: number | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface FittedLoad {
  /** Only what differs from the usual size. */
  readonly size: LoadLimits & Partial<Pick<RunSize, "rounds" | "samples" | "concurrency">>;
  readonly timeoutMs: number;
}

/** A target that needs at most this long for a request gets the usual sizes. */
export const FAST_MS = 15;

/** There are only a few size classes, so that one target gets the same sizes in most runs. */
const FULL = { workMsMax: FAST_MS, concurrency: 50, share: 1 };
const SMALLEST = { workMsMax: Infinity, concurrency: 4, share: 0.1 };
const CLASSES = [FULL, { workMsMax: 50, concurrency: 10, share: 0.25 }, SMALLEST];

/** Of the requests of a run, about this share needs a new `setup`. */
const FRESH_SHARE = 0.3;
/** A handler that only waits slows a run too, because some requests go one at a time. */
const WAITING_SHARE = 0.02;
/** However busy the machine is, one replica must get through a burst in this time. */
const BURST_MS_MAX = 10_000;
/** Services often give a lock or a pool five seconds. A large burst must stay well below that. */
const CROWD_MS_MAX = 1_500;
const CROWD_MIN = 10;
/** Two rounds use both kinds of barrier, and two samples reach two replicas. */
const REPEATS_MIN = 2;
const TIMEOUT_MS_MAX = 120_000;

export function fittedLoad(speed: Speed, usual: RunSize, fixed: FixedLoad): FittedLoad {
  const chosen = classOf(speed);
  const concurrency = fixed.concurrency ?? chosen.concurrency;
  const timeoutMs = fixed.timeoutMs ?? timeoutOf(speed, concurrency);
  if (chosen === FULL) {
    const hasRoom = speed.costMs <= FAST_MS || fixed.concurrency !== undefined;
    return {
      timeoutMs,
      size: hasRoom ? {} : { crowdMax: Math.max(CROWD_MIN, Math.floor(CROWD_MS_MAX / speed.costMs)) },
    };
  }
  const rounds = fixed.rounds ?? scaled(chosen, usual.rounds, REPEATS_MIN);
  // Plans take two samples or fewer for a quick run, and then leave faults out.
  const samples = Math.min(usual.samples, REPEATS_MIN + 1);
  return { timeoutMs, size: { rounds, samples, concurrency, inFlightMax: concurrency, share: chosen.share } };
}

export function isFast(speed: Speed): boolean {
  return classOf(speed) === FULL;
}

/** Uses the time on an idle machine, so that a pass means the same on a busy one. */
function classOf({ latencyMs, costMs, setupMs, slowdown }: Speed): typeof FULL {
  const workMs = Math.max(costMs, setupMs * FRESH_SHARE, latencyMs * WAITING_SHARE) / slowdown;
  return CLASSES.find((one) => workMs <= one.workMsMax && costMs * one.concurrency <= BURST_MS_MAX) ?? SMALLEST;
}

/** Up to four environments share the machine, and a process that has just started needs the time of many requests. */
function timeoutOf({ latencyMs, costMs }: Speed, concurrency: number): number {
  const ms = 10 * latencyMs + (4 * concurrency + 50) * costMs;
  return Math.min(Math.max(TIMEOUT_MS, Math.ceil(ms / 1000) * 1000), TIMEOUT_MS_MAX);
}
