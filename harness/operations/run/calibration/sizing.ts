/**
 * Chooses the size of a run. The meaning of a pass must not depend on machine load, so CPU time is used where possible.
 * A service near a threshold keeps its previous size until a measurement clearly differs.
 */
import type { Sizing, Speed } from "../../../model/run/load.ts";
import { SIZE_NAMES, type SizeName } from "../../../model/target/size.ts";

/** A target that needs at most this long per request is tested with the run size `full`. */
export const FAST_MS = 15;
/** A request that takes longer than this is really slow. A busy machine alone does not explain such a time. */
export const SLOW_MS = 50;

export const SIZES = {
  full: { workMsMax: FAST_MS, concurrency: 50, share: 1 },
  medium: { workMsMax: SLOW_MS, concurrency: 10, share: 0.25 },
  small: { workMsMax: Infinity, concurrency: 4, share: 0.1 },
} as const;

/** The approximate share of a run's requests that need a new `setup`. */
export const FRESH_SHARE = 0.3;
/** The share of latency that counts as work. Waiting also slows a run, because some requests are sent one at a time. */
const WAITING_SHARE = 0.02;
/** Two measurements of one service differ by less than this factor. */
const NOISE = 2;

interface Earlier {
  /** `size` in the target file. */
  readonly declared?: SizeName | undefined;
  /** The size that the last run of this file had on this machine. */
  readonly last?: SizeName | undefined;
}

export function sizingOf(speed: Speed, { declared, last }: Earlier = {}): Sizing {
  const workMs = Math.round(10 * workMsOf(speed)) / 10;
  const [largest, measured, smallest] = [rankOf(speed, 1 / NOISE), rankOf(speed, 1), rankOf(speed, NOISE)];
  const possible = SIZE_NAMES.slice(largest, smallest + 1);
  const facts = { workMs, isNearLimit: possible.length > 1 };
  if (declared !== undefined) return { ...facts, name: declared, by: "target-file" };
  const name = SIZE_NAMES[measured] ?? "small";
  const stays = last !== undefined && last !== name && possible.includes(last);
  return stays ? { ...facts, name: last, by: "earlier-run" } : { ...facts, name, by: "measurement" };
}

/** Whether the target is so fast that measurement noise cannot change its size. */
export function isClearlyFast(speed: Speed): boolean {
  return workMsOf(speed, NOISE) <= FAST_MS;
}

/** The index of the size in `SIZE_NAMES`, if all measured times were multiplied by `factor`. */
function rankOf(speed: Speed, factor: number): number {
  const workMs = workMsOf(speed, factor);
  return SIZE_NAMES.findIndex((name) => workMs <= SIZES[name].workMsMax);
}

/**
 * Estimates the work per request, normally from the CPU time. Uses the response times if the CPU time is unknown, or if
 * they are long, as when requests queue for one worker.
 */
function workMsOf({ latencyMs, costMs, setupMs, slowdown, cpuMs }: Speed, factor = 1): number {
  const elapsedMs = (factor * Math.max(costMs, setupMs * FRESH_SHARE, latencyMs * WAITING_SHARE)) / slowdown;
  if (cpuMs === undefined) return elapsedMs;
  return Math.max(factor * cpuMs, elapsedMs > SLOW_MS ? elapsedMs : 0);
}
