/** The charts that show the loads of several targets together. */
import type { VNode } from "preact";
import { counted } from "../../../report/reporters/counted.ts";
import { type Bar, BarChart } from "../charts/bar-chart.tsx";
import { Chart, entryOf, Legend, type Line, valuesIn } from "../charts/chart.tsx";
import { latencyAxis, linearAxis } from "../charts/chart-axis.ts";
import { limitOf } from "../load-limit.ts";
import type { LoadReport } from "../load-report.ts";
import { nounOf } from "../load-steps.ts";
import { latencyMs, latencyText, perSecond } from "../load-texts.ts";
import { countOf } from "../load-words.ts";
import { curveSteps, hasCurve } from "./load-throughput.tsx";

type Props = { readonly loads: readonly LoadReport[] };
type Figure = Omit<Bar, "name" | "isFirst">;

const LOOKS: readonly Line["look"][] = ["strong", "dashed", "dotted", "plain"];

function barsOf(loads: readonly LoadReport[], figureOf: (load: LoadReport) => Figure): readonly Bar[] {
  return loads.map((one, at) => ({ name: one.target, isFirst: at === 0, ...figureOf(one) }));
}

export function LimitCharts({ loads }: Props): VNode {
  const isBeyond = loads.every((one) => limitOf(one).broken !== null);
  return (
    <>
      <BarChart title="Breaking rate" bars={barsOf(loads, breakOf)} />
      <BarChart title="Violations" unit={isBeyond ? "up to and beyond that rate" : ""} bars={barsOf(loads, harmOf)} />
    </>
  );
}

function breakOf(load: LoadReport): Figure {
  const { held, broken, late } = limitOf(load);
  if (broken !== null)
    return {
      value: broken.offeredRate,
      text: `${perSecond(broken.offeredRate)}${held ? `, held ${perSecond(held.offeredRate)}` : ""}`,
    };
  const why = late === null ? "not reached" : "the generator fell behind";
  return held
    ? { value: held.offeredRate, text: `above ${perSecond(held.offeredRate)}: ${why}` }
    : { value: null, text: "unknown" };
}

function harmOf({ violations, judged, load }: LoadReport): Figure {
  const value = violations.reduce((sum, { count }) => sum + count, 0);
  if (value === 0 && (!judged.hasGroundTruth || judged.gaps.length > 0))
    return { value: null, text: "not fully checked" };
  const text = `${value === 0 ? "none" : countOf(value)} in ${counted(judged.operations, nounOf(load))}`;
  return { value, text, isHarm: value > 0 };
}

/** Lines by rate if the loads tried several, and otherwise bars. */
export function LatencyCharts({ loads, percentile }: Props & { percentile: "p50" | "p99" }): VNode {
  if (!loads.every(hasCurve)) {
    const latencyOf = ({ figures }: LoadReport): Figure => ({
      value: latencyMs(figures, percentile),
      text: latencyText(figures, percentile),
    });
    return <BarChart title={`Latency, ${percentile}`} bars={barsOf(loads, latencyOf)} />;
  }
  const lines = loads.map(
    (one, at): Line => ({
      label: one.target,
      look: LOOKS[at % LOOKS.length] ?? "plain",
      points: curveSteps(one).map((step) => [step.offeredRate, latencyMs(step, percentile)]),
    }),
  );
  const x = linearAxis(lines.flatMap(({ points }) => points.map(([rate]) => rate)));
  const label = `Latency (${percentile}) at each rate`;
  return (
    <div>
      <h2>
        {label} <span>offered per second</span>
      </h2>
      <Chart
        label={label}
        width={580}
        height={200}
        labelsWidth={0}
        x={x}
        y={latencyAxis(valuesIn(lines))}
        lines={lines}
      />
      <Legend entries={lines.map(entryOf)} />
    </div>
  );
}
