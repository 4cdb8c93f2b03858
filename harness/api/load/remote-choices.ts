/** Adapts a load test to `--url`, `--rate-limit`, and `--max-objects`, and estimates how many writes it may send. */
import { Failure } from "../../core/fail.ts";
import type { LoadPlan, LoadStage } from "../../load/load-plan.ts";
import { KEPT } from "../../load/remote/remote-traffic.ts";
import { stepsOf } from "../../load/shapes/stages.ts";
import { TRIES } from "../../load/traffic/clients.ts";
import type { Rate, Remote } from "../../model/target/remote.ts";
import { DEFAULTS, type LoadChoices, planOf } from "./load-choices.ts";
import { FIRST_REQUESTS, type TrafficCost } from "./traffic-cost.ts";

const DURATION_MS = 10_000;
/** If the window of a rate limit is longer than this, the load does not fill it. */
const WINDOW_MS_MAX = 60_000;
/** The rates of the two stages, as multiples of the service's rate limit. `below` leaves room for duplicates. */
const SHARE = { below: 0.6, beyond: 2 };
/** A small load sends more duplicates, up to `shareMax` percent, so that about `count` races happen. */
const RACES = { count: 16, shareMax: 40 };
const OBJECTS_MIN = 30;
/** The highest default rate. A large `--max-objects` does not mean that the user wants a high rate. */
const CAPPED_RATE_MAX = 100;

export function fittedChoices(given: LoadChoices, { rate: limit, objectsMax, isDirect }: Remote = {}): LoadChoices {
  if (!isDirect && limit === undefined) return given;
  if (objectsMax !== undefined) checkCap(objectsMax, given);
  const affordable = (objectsMax ?? Infinity) * (1 - KEPT.share) - FIRST_REQUESTS;
  const choices = (given.rate ?? given.stages ?? given.connections) ? given : withShape(given, limit, affordable);
  const operations = Math.min(affordable, operationsIn(planOf(choices)));
  const duplicates = Math.min(RACES.shareMax, Math.ceil((100 * RACES.count) / operations));
  return given.mix || duplicates <= DEFAULTS.mix.duplicates ? choices : { ...choices, mix: { duplicates } };
}

export function costOfLoad(plan: LoadPlan): TrafficCost {
  const { shape, mix } = plan;
  // The most requests per operation. In the worst case, the service refuses every try of every client.
  const ofEach = TRIES * (1 + mix.duplicates / 100) + (mix.retries + mix.mismatches) / 100;
  const writes = Math.ceil((operationsIn(plan) * ofEach) / plan.shard.count) + FIRST_REQUESTS + KEPT.most;
  if (shape.mode === "search") return { writes, traffic: "a search for the highest rate" };
  if (shape.mode === "connections")
    return { writes, traffic: `${shape.connections} connections for ${shape.durationMs / 1000} s` };
  const stages = shape.stages.filter(({ durationMs }) => durationMs > 0);
  return {
    writes,
    traffic: stages.map((one) => `${one.rate} operations/s for ${one.durationMs / 1000} s`).join(", then "),
  };
}

/**
 * Chooses a default rate. A search for the highest rate would need thousands of objects, and would only find the rate
 * limit.
 */
function withShape(given: LoadChoices, limit: Rate | undefined, affordable: number): LoadChoices {
  const { durationMs, ...others } = given;
  if (given.budgetMs !== undefined && (limit !== undefined || affordable < Infinity))
    throw new Failure("usage", "--budget: with --rate-limit or --max-objects, a load has no search. Use --duration");
  if (limit !== undefined) return { ...others, stages: aroundLimit(limit, affordable, durationMs) };
  if (affordable === Infinity) return given;
  const ms = durationMs ?? DURATION_MS;
  const rate = Math.min(CAPPED_RATE_MAX, (1000 * affordable) / (1 + RACES.shareMax / 100) / ms);
  return { ...others, durationMs: ms, rate: rounded(rate) };
}

/** One stage below the rate limit, and then one above it. A small `--max-objects` shortens or drops the first stage. */
function aroundLimit(
  { requests, perMs }: Rate,
  affordable: number,
  durationMs: number | undefined,
): readonly LoadStage[] {
  const perSecond = (1000 * requests) / perMs;
  const halfMs = (durationMs ?? Math.max(DURATION_MS, 2 * Math.min(perMs, WINDOW_MS_MAX))) / 2;
  const beyond = { rate: rounded(SHARE.beyond * perSecond), durationMs: Math.max(1_000, halfMs) };
  const belowMs = Math.min(halfMs, 1000 * Math.floor((affordable - SHARE.beyond * requests) / perSecond));
  // Doubles the rate, because so few requests exceed the limit only if they fall into one of its windows.
  if (belowMs <= 0) return [{ ...beyond, rate: 2 * beyond.rate }];
  return [{ rate: rounded(SHARE.below * perSecond), durationMs: belowMs }, { ...beyond, durationMs: 0 }, beyond];
}

function operationsIn({ shape }: LoadPlan): number {
  if (!("stages" in shape)) return Infinity;
  return stepsOf(shape.stages, 0).reduce(
    (sum, { rates: [from, to], durationMs }) => sum + ((from + to) * durationMs) / 2000,
    0,
  );
}

function checkCap(objectsMax: number, { shard }: LoadChoices): void {
  if (objectsMax < OBJECTS_MIN)
    throw new Failure("usage", `--max-objects: found ${objectsMax}, expected at least ${OBJECTS_MIN} for a load`);
  if ((shard?.count ?? 1) > 1)
    throw new Failure("usage", "found --max-objects and --shard, expected one of them: shards cannot share a cap");
}

function rounded(rate: number): number {
  return Number(rate.toPrecision(2));
}
