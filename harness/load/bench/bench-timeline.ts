/**
 * The timeline of one target in a bench: offered and achieved rate, and the latency of first uses (requests with a new
 * key).
 */
import type { Micros } from "../../model/target/operation.ts";
import type { ClassMeasurement, Measurements } from "./measurements.ts";
import type { BenchClass } from "./report/bench-class.ts";
import type { BenchPoint } from "./report/bench-report.ts";
import { quantile } from "./statistics.ts";

/** The most points in the timeline. With more, each point would have too few samples for its percentiles. */
const POINTS_MAX = 60;
/** The fewest points in the timeline, so that even a short bench can be drawn as a line. */
const POINTS_MIN = 10;
const POINT_MICROS = 1_000_000;

/**
 * `planned` has the planned start of each measured request, in ascending order. A response after the last start counts
 * in no rate, but its latency counts at its planned start.
 */
export function benchTimelineOf(
  planned: readonly Micros[],
  measurements: Measurements,
  comparedWith: BenchClass,
): BenchPoint[] {
  const [began = 0] = planned;
  const span = (planned.at(-1) ?? 0) + 1 - began;
  if (planned.length < POINTS_MIN) return [];
  const points = Math.min(POINTS_MAX, Math.max(POINTS_MIN, Math.round(span / POINT_MICROS)));
  const step = span / points;

  const grouped = (times: readonly Micros[], values: readonly number[] = times): number[][] => {
    const groups = Array.from({ length: points }, (): number[] => []);
    for (const [index, at] of times.entries()) groups[Math.floor((at - began) / step)]?.push(values[index] ?? 0);
    return groups;
  };
  const rates = (times: readonly Micros[]): number[] =>
    grouped(times).map(({ length }) => Math.round((length * 1e7) / step) / 10);
  const latencies = (measurement: ClassMeasurement | undefined): BenchPoint["firstUse"][] =>
    grouped(measurement?.plannedAt ?? [], measurement?.values).map(latencyOf);

  const all = [...measurements.values()];
  const achieved = rates(all.flatMap(({ servedAt }) => servedAt));
  const shed = rates(all.flatMap(({ shedAt }) => shedAt));
  const firstUse = latencies(measurements.get("first-use"));
  const compared = latencies(measurements.get(comparedWith));
  return rates(planned).map((offered, index) => ({
    atMs: Math.round((index * step) / 1000),
    durationMs: Math.round(step / 1000),
    offered,
    achieved: achieved[index] ?? 0,
    shed: shed[index] ?? 0,
    firstUse: firstUse[index] ?? null,
    compared: compared[index] ?? null,
  }));
}

function latencyOf(values: number[]): BenchPoint["firstUse"] {
  if (values.length === 0) return null;
  values.sort((one, other) => one - other);
  return { samples: values.length, p50: quantile(values, 0.5), p99: quantile(values, 0.99) };
}
