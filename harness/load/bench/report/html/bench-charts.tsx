/** The charts of one target in a bench: latency by percentile, the overhead with its intervals, and both over time. */
import { scaleLinear } from "d3-scale";
import type { VNode } from "preact";
import { Chart, type Line, valuesIn } from "../../../report/charts/chart.tsx";
import { type Axis, largest, latencyAxis, linearAxis, timeAxis } from "../../../report/charts/chart-axis.ts";
import { endOf, Hover, pointsOf } from "../../../report/charts/chart-slices.tsx";
import { rateText } from "../../../report/load-words.ts";
import { microsText } from "../answer.ts";
import type { BenchClass } from "../bench-class.ts";
import { nines } from "../bench-plots.ts";
import { type BenchPoint, type BenchTarget, SAMPLES_MIN } from "../bench-report.ts";
import { measuredIn, millis, signed } from "../bench-words.ts";
import { classIn, containsZero } from "../key-cost.ts";

const LOOKS: Readonly<Record<BenchClass, Omit<Line, "points">>> = {
  baseline: { label: "without a key", look: "dashed" },
  again: { label: "A/A repeat", look: "plain" },
  "first-use": { label: "first use of a key", look: "strong" },
  replay: { label: "replay", look: "light" },
  conflict: { label: "conflict", look: "dotted" },
  mismatch: { label: "mismatch", look: "plain" },
};
/**
 * The curve ends at this quantile, because the few slower requests would flatten the rest of it. The table shows them.
 */
const SHARE_MAX = 0.99;

export function PercentileChart({ target }: { target: BenchTarget }): VNode {
  const lines = measuredIn(target.classes)
    .filter((one) => one.class !== "again" && one.curve.length > 0)
    .map((one) => ({
      ...LOOKS[one.class],
      points: one.curve
        .filter(([share]) => share <= SHARE_MAX)
        .map(([share, micros]) => [nines(share), micros / 1000] as const),
    }));
  const points = lines.flatMap((one) => one.points);
  if (points.length === 0) return <p>No request was measured.</p>;
  const max = largest(points.map(([x]) => x));
  const x: Axis = {
    min: 0,
    max,
    ticks: () => [0.5, 0.75, 0.9, 0.95, 0.99].map(nines).filter((tick) => tick <= max),
    text: (value) => `p${Math.round((1 - 10 ** -value) * 100)}`,
  };
  const y = latencyAxis(points.map(([, ms]) => ms));
  const label = `Latency of ${target.target} by percentile. The table of latencies has the figures.`;
  return <Chart label={label} width={760} height={300} labelsWidth={160} x={x} y={y} lines={lines} />;
}

const ROW = 44;

export function OverheadChart({ target }: { target: BenchTarget }): VNode {
  const rows = (classIn(target, "first-use")?.figures ?? []).flatMap(({ quantile, difference }) =>
    difference === null ? [] : [{ quantile, ...difference }],
  );
  if (rows.length === 0) return <p>There are too few samples for a difference.</p>;
  const bounds = [0, ...rows.flatMap(({ low, high }) => [low, high])];
  const x = scaleLinear([Math.min(...bounds), Math.max(...bounds)], [56, 262]).nice(4);
  const at = (micros: number): number => Math.round(x(micros));
  const bottom = 8 + rows.length * ROW;
  return (
    <>
      <svg class="pic small" viewBox={`0 0 400 ${bottom + 22}`} role="img">
        <title>{`Difference of a first use to ${target.comparedWith}, with 95 % intervals`}</title>
        {x.ticks(4).map((tick) => (
          <g key={tick}>
            <path class={tick === 0 ? "zero" : "grid"} d={`M${at(tick)} 8V${bottom}`} />
            <text x={at(tick)} y={bottom + 18} class="s" text-anchor="middle">
              {`${tick > 0 ? "+" : tick < 0 ? "−" : ""}${Math.abs(tick) / 1000}`}
            </text>
          </g>
        ))}
        {rows.map((row, index) => (
          <g key={row.quantile} transform={`translate(0 ${8 + (index + 0.5) * ROW})`}>
            <text y={4} class="s">
              {row.quantile}
            </text>
            <path class="whisker" d={`M${at(row.low)} -5v10m0 -5H${at(row.high)}m0 -5v10`} />
            <circle class={containsZero(row) ? "open" : "dot"} cx={at(row.value)} r={4.5} />
            <text x={284} y={-3} class={containsZero(row) ? "" : "b"}>{`${signed(row.value)} ms`}</text>
            <text x={284} y={13} class="s">
              {`${millis(row.low)} to ${millis(row.high)}`.replaceAll("-", "−")}
            </text>
          </g>
        ))}
      </svg>
      <p>Bars are 95 % intervals. A hollow dot means that the interval contains zero: no measurable difference.</p>
    </>
  );
}

export function BenchRateChart({ timeline }: { timeline: readonly BenchPoint[] }): VNode {
  const lines: Line[] = [
    { label: "achieved", look: "filled", points: pointsOf(timeline, ({ achieved }) => achieved) },
    { label: "offered", look: "offered", points: pointsOf(timeline, ({ offered }) => offered) },
  ];
  if (timeline.some(({ shed }) => shed > 0)) {
    lines.push({ label: "shed", look: "shed", points: pointsOf(timeline, ({ shed }) => shed) });
  }
  const text = ({ offered, achieved, shed }: BenchPoint): string =>
    `${rateText(offered)} offered, ${rateText(achieved)} achieved, ${rateText(shed)} shed`;
  return (
    <Chart
      label="Offered and achieved requests per second, over time"
      width={580}
      height={200}
      x={timeAxis(endOf(timeline))}
      y={linearAxis(valuesIn(lines))}
      lines={lines}
      inFront={(frame) => <Hover slices={timeline} frame={frame} text={text} />}
    />
  );
}

export function BenchLatencyChart({ target: { timeline = [], comparedWith } }: { target: BenchTarget }): VNode {
  const msOf = (side: "firstUse" | "compared") =>
    pointsOf(timeline, ({ [side]: latency }) => (latency === null ? null : latency.p50 / 1000));
  // As in the table, a p99 needs enough samples.
  const tailOf = ({ firstUse }: BenchPoint) =>
    firstUse && firstUse.samples >= SAMPLES_MIN.p99 ? firstUse.p99 / 1000 : null;
  const tail: Line = { label: "p99", look: "light", points: pointsOf(timeline, tailOf) };
  const lines: Line[] = [
    ...(timeline.some((point) => tailOf(point) !== null) ? [tail] : []),
    { label: "p50", look: "strong", points: msOf("firstUse") },
    { label: `${comparedWith} p50`, look: "dashed", points: msOf("compared") },
  ];
  const text = ({ firstUse }: BenchPoint): string =>
    firstUse === null
      ? "no first use"
      : `p50 ${microsText(firstUse.p50)}${firstUse.samples < SAMPLES_MIN.p99 ? "" : `, p99 ${microsText(firstUse.p99)}`}, ${firstUse.samples} samples`;
  return (
    <Chart
      label="Latency of first uses, over time"
      width={580}
      height={200}
      labelsWidth={112}
      x={timeAxis(endOf(timeline))}
      y={latencyAxis(valuesIn(lines))}
      lines={lines}
      inFront={(frame) => <Hover slices={timeline} frame={frame} text={text} />}
    />
  );
}
