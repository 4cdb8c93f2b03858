/**
 * Adapts a bench to `--url`, `--rate-limit`, and `--max-objects`. It gets a fixed rate and duration, so the number of
 * requests is known in advance.
 */
import { FIRST_REQUESTS, type TrafficCost } from "../../api/load/traffic-cost.ts";
import { Failure } from "../../core/fail.ts";
import { measuredOperationOf } from "../../load/bench/measured-operation.ts";
import { ROUNDS_MS, WITH_THRESHOLDS_MS } from "../../load/bench/rounds.ts";
import { BLOCKS_MIN, WARM_UP_SHARE } from "../../load/bench/schedule.ts";
import type { Remote } from "../../model/target/remote.ts";
import type { Target } from "../../model/target/target.ts";
import type { BenchArguments } from "./bench-arguments.ts";

/** Default rates in requests per second. They are low, because the service's capacity is unknown. */
const RATE = { withoutLimit: 10, most: 50 };
/** The default share of a rate limit to use. At this share, the limit delays few requests. */
const LIMIT_SHARE = 0.6;
/** The warm-up is rounded up to whole blocks of requests, so it may take twice its share. */
const WITH_WARM_UP = 1 + 2 * WARM_UP_SHARE;

export interface RemoteLoad extends TrafficCost {
  readonly rate: number;
  readonly durationMs: number;
}

/**
 * Chooses the rate and duration of a bench for a running service. Returns undefined if neither `--url` nor
 * `--rate-limit` is set.
 */
export function remoteLoadOf(targets: readonly Target[], options: BenchArguments): RemoteLoad | undefined {
  const remote = targets[0]?.remote;
  if (!remote?.isDirect && !remote?.rate) return undefined;
  const { objectsMax = Infinity } = remote;
  const choices = { operation: options.operation, again: options.aa === true };
  // A probe may add the baseline as one more class of requests.
  const classes = targets.flatMap((one) => [
    ...new Set(["baseline", ...measuredOperationOf(one, choices).classes]),
  ]).length;
  const fewest = classes * BLOCKS_MIN;
  const needed = FIRST_REQUESTS + fewest + classes;
  if (objectsMax < needed)
    throw new Failure(
      "usage",
      `--max-objects: found ${objectsMax}, expected at least ${needed} for a bench, which needs ${BLOCKS_MIN} samples of each class`,
    );
  const rate = rateOf(remote, options);
  const usualMs = options.threshold?.length ? WITH_THRESHOLDS_MS : ROUNDS_MS;
  const wanted = options.duration === undefined ? Math.max(fewest, (rate * usualMs) / 1000) : rate * options.duration;
  if (wanted < fewest)
    throw new Failure(
      "usage",
      `--duration: found ${options.duration} s at ${rate} requests a second, expected at least ${Math.ceil(fewest / rate)} s`,
    );
  const timed = Math.floor(Math.min(wanted, Math.max(fewest, (objectsMax - FIRST_REQUESTS) / WITH_WARM_UP)));
  // Adds a millisecond, so that rounding down does not drop the last request.
  const durationMs = Math.floor((1000 * timed) / rate) + 1;
  const writes = Math.ceil(WITH_WARM_UP * timed) + 2 * FIRST_REQUESTS;
  return { rate, durationMs, writes, traffic: `${rate} requests/s for ${Math.round(durationMs / 100) / 10} s` };
}

function rateOf({ rate: limit }: Remote, { rate, rateLimit }: BenchArguments): number {
  if (limit === undefined) return rate ?? RATE.withoutLimit;
  const perSecond = (1000 * limit.requests) / limit.perMs;
  if (rate === undefined) return Math.min(RATE.most, Number((LIMIT_SHARE * perSecond).toPrecision(2)));
  if (rate <= perSecond) return rate;
  throw new Failure(
    "usage",
    `found --rate ${rate} above --rate-limit ${rateLimit}, expected a lower rate or none: a bench keeps to the limit. \`idemproof load\` goes beyond it`,
  );
}
