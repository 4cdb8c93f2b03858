/**
 * Builds the report for one class of requests, such as replays: latencies with confidence intervals, their difference
 * from the baseline, and exact costs.
 */
import { encodeIntoCompressedBase64 } from "hdr-histogram-js";
import { randomOf } from "../../core/random.ts";
import { QUANTILES, type Quantile } from "../report/measurement.ts";
import type { ExactCosts } from "./exact-costs.ts";
import type { MeasuredOperation } from "./measured-operation.ts";
import { type ClassMeasurement, type Measurements, strayedOf } from "./measurements.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { type ClassReport, SAMPLES_MIN, SHARES } from "./report/bench-report.ts";
import { compare, type Sample } from "./statistics.ts";

/** The percentile curve has a point at each of these quantiles, if at least ten requests are slower. */
const CURVE = [0.01, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.75, 0.8, 0.85, 0.9, 0.925, 0.95, 0.975, 0.99, 0.995];
const CURVE_TAIL = [0.9975, 0.999, 0.9995, 0.9999, 0.99995, 0.99999];
const BEYOND_MIN = 10;

interface Measured {
  readonly operation: MeasuredOperation;
  readonly measurements: Measurements;
  readonly exactCosts: ExactCosts;
}

export function classReportOf(name: BenchClass, measured: Measured, blocks: number, seed: number): ClassReport {
  const { operation, measurements, exactCosts } = measured;
  const measurement = measurements.get(name);
  const { comparedWith } = operation;
  const reference = name === comparedWith ? null : (measurements.get(comparedWith) ?? null);
  const {
    values = [],
    strayed = [],
    unmeasured = 0,
    unanswered = 0,
    shedAt = [],
    timedOut = 0,
    impossible = 0,
    throttled = 0,
    histogram = null,
  } = measurement ?? {};
  return {
    class: name,
    left: operation.whyNotMeasured[name] ?? null,
    samples: values.length,
    strayed: measurement === undefined ? 0 : strayedOf(measurement),
    strayedAs: [...strayed].map(([status, count]) => ({ status, count })),
    unmeasured,
    unanswered,
    shed: shedAt.length,
    timedOut,
    impossible,
    ...(throttled > 0 && { throttled }),
    figures: measurement === undefined ? [] : figuresOf(measurement, reference, blocks, seed),
    maxMicros: values.length === 0 ? null : values.reduce((most, value) => Math.max(most, value), 0),
    curve: measurement === undefined ? [] : curveOf(measurement),
    histogram: values.length === 0 || histogram === null ? null : encodeIntoCompressedBase64(histogram),
    costs: exactCosts.costs.get(name) ?? null,
    costsOfReference: reference === null ? null : (exactCosts.costs.get(comparedWith) ?? null),
  };
}

function figuresOf(
  measurement: ClassMeasurement,
  reference: Sample | null,
  blocks: number,
  seed: number,
): ClassReport["figures"] {
  const hasEnough = (quantile: Quantile, { values }: Sample): boolean => values.length >= SAMPLES_MIN[quantile];
  const quantiles = QUANTILES.filter((quantile) => hasEnough(quantile, measurement));
  if (quantiles.length === 0) return [];
  const other = reference !== null && reference.values.length > 0 ? reference : null;
  const shares = quantiles.map((quantile) => SHARES[quantile]);
  const compared = compare(measurement, other, shares, { blocks, random: randomOf(seed).fork("bootstrap") });
  return quantiles.map((quantile, index) => {
    const found = compared[index];
    if (found === undefined) throw new Error("each quantile has a result");
    const isComparable = other !== null && hasEnough(quantile, other);
    return {
      quantile,
      absolute: found.absolute,
      difference: isComparable ? found.difference : null,
      ratio: isComparable ? found.ratio : null,
    };
  });
}

function curveOf({ values, histogram }: ClassMeasurement): [number, number][] {
  if (values.length === 0) return [];
  return [...CURVE, ...CURVE_TAIL]
    .filter((share) => share <= 0.5 || values.length * (1 - share) >= BEYOND_MIN)
    .map((share) => [share, histogram.getValueAtPercentile(share * 100)]);
}
