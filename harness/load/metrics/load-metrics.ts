/**
 * Exposes a load's figures as Prometheus metrics. They are computed at each scrape, so they add no cost per request.
 */
import { Counter, Gauge, type Metric, Registry } from "prom-client";
import type { Meter } from "../figures/meter.ts";
import type { Tally } from "../figures/tally.ts";
import { BOUNDS_SECONDS, bucketsOf } from "./latency-buckets.ts";

export interface Measures {
  readonly meter: Meter;
  /** The names of the operations that the load sends. */
  readonly operations: readonly string[];
  readonly judge: { readonly progress: { readonly duplicated: number; readonly hasViolations: boolean } };
}

type Tallies = readonly (readonly [operation: string, tallies: readonly Tally[]])[];

const PREFIX = "idemproof_load_";
const COUNTERS = [
  ["operations", "operations_started_total", "Operations that were started"],
  ["completed", "operations_completed_total", "Operations that got their first success before their step ended"],
  ["requests", "requests_total", "Requests that have ended, with duplicates and retries"],
  ["errors", "request_errors_total", "Requests that were shed, failed, or were refused although they are valid"],
  ["shed", "requests_shed_total", "Requests that got 429 or 503, or timed out"],
] as const;

export function registryOf({ meter, operations, judge }: Measures): Registry {
  const registry = new Registry();
  const named = (name: string, help: string) => ({ name: PREFIX + name, help, registers: [registry] });
  const all: Tallies = operations.map((name) => [
    name,
    operations.length === 1 ? meter.steps : meter.steps.flatMap((step) => step.parts?.get(name) ?? []),
  ]);
  for (const [count, name, help] of COUNTERS) {
    const counter = new Counter({ ...named(name, help), labelNames: ["operation"] });
    for (const [operation, tallies] of all)
      counter.inc(
        { operation },
        sum(tallies, (tally) => tally[count]),
      );
  }
  registry.registerMetric(latencies(all));
  new Counter(named("operations_not_started_total", "Operations that the generator left out")).inc(
    sum(meter.steps, ({ notStarted }) => notStarted),
  );
  new Gauge(named("requests_in_flight", "Requests without an outcome")).set(meter.inFlight);
  const { duplicated, hasViolations } = judge.progress;
  new Gauge(named("operations_duplicated", "Operations that took effect more than once, so far")).set(duplicated);
  new Gauge(named("violated", "1 if the judge has found a violation so far")).set(Number(hasViolations));
  return registry;
}

/**
 * Builds the series by hand. The Histogram of prom-client takes only single observations, but its registry also takes
 * finished series.
 */
function latencies(all: Tallies): Metric {
  const name = `${PREFIX}request_duration_seconds`;
  const values = all.flatMap(([operation, tallies]) => {
    const parts = tallies.map(bucketsOf);
    const series = (suffix: string, value: number, labels = {}) => ({
      metricName: `${name}_${suffix}`,
      labels: { operation, ...labels },
      value,
    });
    const count = sum(parts, (part) => part.count);
    return [
      ...BOUNDS_SECONDS.map((le, index) =>
        series(
          "bucket",
          sum(parts, ({ upTo }) => upTo[index] ?? 0),
          { le },
        ),
      ),
      series("bucket", count, { le: "+Inf" }),
      series(
        "sum",
        sum(parts, ({ seconds }) => seconds),
      ),
      series("count", count),
    ];
  });
  const help = "Latency of all requests, failed ones included, from their scheduled start";
  return { name, get: () => ({ name, help, type: "histogram", values }) } as unknown as Metric;
}

function sum<Item>(items: readonly Item[], of: (item: Item) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}
