/** How large a run is: the defaults and the limits that the command line and the API share. */
import { randomInt } from "node:crypto";
import type { RunSize } from "../../operations/run/plan-context.ts";

export interface SizeOptions {
  readonly seed?: number;
  readonly quick?: boolean;
  readonly rounds?: number;
  readonly concurrency?: number;
}

export const ROUNDS = { usual: 20, quick: 5 };
const SAMPLES = { usual: 3, quick: 2 };
export const CONCURRENCY = 50;
/** More sockets at once would be a load test, and would exceed the limit of open files on many systems. */
export const CONCURRENCY_MAX = 500;
export const ROUNDS_MAX = 10_000;
export const SEED_MAX = 2 ** 31 - 1;
export const TIMEOUT_MS_MAX = 600_000;
export const WORKERS_MAX = 64;

/** `isWhole` is true if the run has all scenarios, and false if the user selected some. */
export function sizeOf({ seed, quick, rounds, concurrency }: SizeOptions, isWhole = true): RunSize {
  const kind = quick ? "quick" : "usual";
  return {
    seed: seed ?? randomInt(SEED_MAX),
    rounds: rounds ?? ROUNDS[kind],
    samples: SAMPLES[kind],
    concurrency: concurrency ?? CONCURRENCY,
    takesTurns: quick === true && isWhole,
    ...(concurrency !== undefined && { inFlightMax: concurrency }),
  };
}

/** The options as arguments, for the command that repeats a run. The report adds the seed. */
export function sizeArguments({ quick, rounds, concurrency }: SizeOptions): string[] {
  return [
    ...(quick ? ["--quick"] : []),
    ...(rounds === undefined ? [] : ["--rounds", String(rounds)]),
    ...(concurrency === undefined ? [] : ["--concurrency", String(concurrency)]),
  ];
}
