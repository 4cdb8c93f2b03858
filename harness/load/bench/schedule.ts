/**
 * When each request of a bench starts, and of which class it is. The load is cut into blocks. Each block has every
 * class of every target equally often, in random order, so that a slow moment of the machine slows all classes alike.
 * The statistics resample these blocks. The same seed gives the same schedule.
 */
import { Failure } from "../../core/fail.ts";
import { type Random, randomOf } from "../../core/random.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Pace } from "../report/measurement.ts";
import type { BenchClass } from "./report/bench-class.ts";

/** One request class, such as replays, for one target. `target` is the index of that target. */
export interface TargetClass {
  readonly target: number;
  readonly class: BenchClass;
}

export interface ScheduledRequest extends TargetClass {
  /** The start time, counted from the start of the load. */
  readonly at: Micros;
  /** -1 for a warm-up request, which is not counted. */
  readonly block: number;
}

export interface Load {
  /** Requests a second, of all targets together. */
  readonly rate: number;
  readonly durationMs: number;
  readonly pace: Pace;
  readonly seed: number;
}

/** The minimum number of blocks in a schedule. Fewer are not enough to estimate confidence intervals. */
export const BLOCKS_MIN = 10;
const BLOCK_MS = 1_000;
/**
 * The warm-up, as a share of the measured blocks. It is not counted, because the client and the target still compile
 * code, open connections, and fill caches.
 */
export const WARM_UP_SHARE = 0.1;

export function scheduleOf(classes: readonly TargetClass[], load: Load): readonly ScheduledRequest[] {
  const total = Math.floor((load.rate * load.durationMs) / 1000);
  const wantedBlocks = Math.max(BLOCKS_MIN, Math.floor(load.durationMs / BLOCK_MS));
  const repeats = Math.max(1, Math.floor(total / (classes.length * wantedBlocks)));
  const blocks = Math.floor(total / (classes.length * repeats));
  if (blocks < BLOCKS_MIN) {
    throw new Failure(
      "usage",
      `--rate and --duration: expected at least ${classes.length * BLOCKS_MIN} requests (${BLOCKS_MIN} blocks of ${classes.length} classes), found ${total}`,
    );
  }
  const random = randomOf(load.seed);
  const nextGap = gapsOf(load, random.fork("gaps"));
  const order = random.fork("order");
  const warmUps = Math.ceil(blocks * WARM_UP_SHARE);
  const requests: ScheduledRequest[] = [];
  let at = 0;
  for (let block = -warmUps; block < blocks; block += 1) {
    for (const one of shuffled(repeated(classes, repeats), order)) {
      at += nextGap();
      requests.push({ ...one, at: Math.round(at), block: Math.max(-1, block) });
    }
  }
  return requests;
}

/** How many counted blocks a schedule has. */
export function blocksIn(requests: readonly ScheduledRequest[]): number {
  return (requests.at(-1)?.block ?? -1) + 1;
}

/** Microseconds from one start to the next. The gaps between requests of independent clients are exponential. */
function gapsOf({ rate, pace }: Load, random: Random): () => number {
  const mean = 1_000_000 / rate;
  switch (pace) {
    case "constant":
      return () => mean;
    case "exponential":
      return () => -Math.log(1 - random.next()) * mean;
  }
}

function repeated<Value>(values: readonly Value[], times: number): Value[] {
  return Array.from({ length: times }, () => values).flat();
}

/** The Fisher-Yates shuffle. */
function shuffled<Value>(values: Value[], random: Random): readonly Value[] {
  for (let index = values.length - 1; index > 0; index -= 1) {
    const other = random.below(index + 1);
    [values[index], values[other]] = [values[other] as Value, values[index] as Value];
  }
  return values;
}
