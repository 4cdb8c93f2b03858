/** The charts of a load over time. They have the same time axis, so that a fault or harm lines up in all of them. */

import { area } from "d3-shape";
import type { VNode } from "preact";
import { Chart, type ChartProps, type Frame, Legend, type Line, type Point, valuesIn } from "../charts/chart.tsx";
import { latencyAxis, linearAxis, timeAxis } from "../charts/chart-axis.ts";
import { endOf, Hover } from "../charts/chart-slices.tsx";
import { limitOf } from "../load-limit.ts";
import type { LoadFigures, LoadReport } from "../load-report.ts";
import { latenciesApart } from "../load-steps.ts";
import { latencyMs, latencyText, perSecond, shareText } from "../load-texts.ts";
import { rateText } from "../load-words.ts";
import { Bands, headroomOf, TopMarks } from "./load-marks.tsx";
import { linePoints, segmentsOf } from "./load-slices.ts";
import { SWATCHES } from "./load-swatches.tsx";

export function RateChart({ report }: { report: LoadReport }): VNode {
  const lines = [lineOf(report, "achieved", "filled", ({ achievedRate }) => achievedRate)];
  if (report.load.mode !== "connections") {
    lines.push(lineOf(report, "offered", "offered", ({ offeredRate }) => offeredRate));
  }
  const headroom = headroomOf(report);
  return (
    <Chart
      {...shared(report)}
      label="Offered and achieved operations per second, over time"
      height={166 + headroom}
      headroom={headroom}
      y={linearAxis(valuesIn(lines))}
      lines={lines}
      inFront={(frame) => (
        <>
          <HeldLine report={report} frame={frame} />
          <TopMarks report={report} frame={frame} />
          <Figures report={report} frame={frame} />
        </>
      )}
    />
  );
}

/** Draws the held rate only if the service also broke. Otherwise the line would cover the achieved rate. */
function HeldLine({ report, frame: { y, left, right, top } }: { report: LoadReport; frame: Frame }): VNode | null {
  const { held, broken } = limitOf(report);
  if (held === null || broken === null) return null;
  const at = y(held.offeredRate);
  return (
    <>
      <path class="level" d={`M${left} ${at}H${right}`} />
      <text x={left + 4} y={at - top < 16 ? at + 15 : at - 6} class="b g halo">
        {`held ${perSecond(held.offeredRate)}`}
      </text>
    </>
  );
}

export function LatencyChart({ report }: { report: LoadReport }): VNode {
  const lines = [
    lineOf(report, "p99", "strong", (point) => latencyMs(point, "p99")),
    lineOf(report, "p90", "light", (point) => latencyMs(point, "p90")),
    lineOf(report, "p50", "plain", (point) => latencyMs(point, "p50")),
  ];
  if (report.steps.some((step) => latenciesApart(step).length > 0))
    lines.push(
      lineOf(report, "p50 ok", "offered", ({ successes }) => (successes ? latencyMs(successes, "p50") : null)),
    );
  const label = "Latency at p50, p90, and p99, over time";
  const behind = (frame: Frame): VNode => (
    <>
      <Bands report={report} frame={frame} />
      <Spread report={report} frame={frame} />
    </>
  );
  const y = latencyAxis(valuesIn(lines));
  return <Chart {...shared(report)} label={label} height={160} y={y} lines={lines} behind={behind} />;
}

/** Explains the areas and marks. The lines have their own labels. */
export function TimeLegend({ report }: { report: LoadReport }): VNode {
  const { load, disruptions, timeline } = report;
  const { held, broken } = limitOf(report);
  const events = [
    ...(disruptions.some(({ id }) => id !== "overload") ? ["fault"] : []),
    ...(disruptions.some(({ id }) => id === "overload") ? ["overload"] : []),
  ];
  return (
    <>
      <Legend
        entries={[
          [SWATCHES.area, "achieved, and p50 to p99"],
          load.mode !== "connections" && [SWATCHES.shortfall, "offered, not achieved"],
          held !== null && broken !== null && [SWATCHES.level, "highest rate held"],
          events.length > 0 && [SWATCHES.fault, events.join(" or ")],
          timeline.some(({ violations }) => violations > 0) && [SWATCHES.harm, "violations"],
        ]}
      />
      {report.steps.some((step) => latenciesApart(step).length > 0) && (
        <p>“p50 ok” counts only successes. The other latencies include refusals and timeouts.</p>
      )}
      {load.mode === "search" && (
        <p>Each block is one trial of the search. Between trials, the service works off its queue.</p>
      )}
    </>
  );
}

/** Fills the space between p50 and p99. */
function Spread({ report, frame: { x, y } }: { report: LoadReport; frame: Frame }): VNode {
  const lows = linePoints(report, (figures) => latencyMs(figures, "p50"));
  const shape = area<Point>(
    ([at]) => x(at),
    (_, index) => y(lows[index]?.[1] ?? 0),
    ([, ms]) => y(ms ?? 0),
  ).defined(([, ms]) => ms !== null);
  return <path class="area" d={shape(linePoints(report, (figures) => latencyMs(figures, "p99"))) ?? ""} />;
}

export function RequestChart({ report }: { report: LoadReport }): VNode {
  const { shed, errors } = report.total;
  const rate = (count: number, { durationMs }: LoadFigures): number => (count * 1000) / Math.max(1, durationMs);
  const lines = [lineOf(report, "requests", "strong", ({ requestRate }) => requestRate)];
  if (shed > 0) lines.push(lineOf(report, "shed", "shed", (point) => rate(point.shed, point)));
  if (errors > shed) {
    lines.push(lineOf(report, "other errors", "plain", (point) => rate(point.errors - point.shed, point)));
  }
  const label = "Requests, shed requests, and other errors per second, over time";
  return <Chart {...shared(report)} label={label} height={190} y={linearAxis(valuesIn(lines))} lines={lines} />;
}

function shared(report: LoadReport): Pick<ChartProps, "width" | "x" | "behind" | "inFront"> {
  return {
    width: 760,
    x: timeAxis(Math.max(endOf(report.timeline), endOf(report.steps))),
    behind: (frame) => <Bands report={report} frame={frame} />,
    inFront: (frame) => <Figures report={report} frame={frame} />,
  };
}

function lineOf(
  report: LoadReport,
  label: string,
  look: Line["look"],
  read: (figures: LoadFigures) => number | null,
): Line {
  return { label, look, points: linePoints(report, read) };
}

function Figures({ report, frame }: { report: LoadReport; frame: Frame }): VNode {
  const text = (figures: LoadFigures): string => {
    const rates = `${rateText(figures.offeredRate)} offered, ${rateText(figures.achievedRate)} achieved`;
    return `${rates}, p99 ${latencyText(figures, "p99")}, errors ${shareText(figures, "errors")}`;
  };
  return <Hover slices={segmentsOf(report).flat()} frame={frame} text={text} />;
}
