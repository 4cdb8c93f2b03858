/** Latency against throughput, which shows where a service breaks, and the peaks of a closed loop. */
import type { VNode } from "preact";
import { Chart, type Frame, inside, type Point } from "../charts/chart.tsx";
import { clockText, latencyAxis, linearAxis } from "../charts/chart-axis.ts";
import type { LoadFigures, LoadReport, LoadStep } from "../load-report.ts";
import { rateText } from "../load-words.ts";
import { limitOf, rateSteps } from "./load-limit.ts";
import { HarmMark } from "./load-marks.tsx";
import { hasViolation, pointsIn, wholePoints } from "./load-slices.ts";
import { latencyMs, latencyText, perSecond } from "./load-texts.ts";

/** With fewer steps there is no curve. Then each point of the timeline is a dot. */
const STEPS_MIN = 3;

export function ThroughputChart({ report, height }: { report: LoadReport; height: number }): VNode {
  const steps = rateSteps(report).filter(({ latencyMicros }) => latencyMicros !== null);
  const hasCurve = steps.length >= STEPS_MIN;
  const withKeys = report.steps.find(({ kind }) => kind === "with-keys");
  const all = withKeys === undefined ? wholePoints(report) : pointsIn(withKeys, report);
  const points = all.filter(({ latencyMicros }) => latencyMicros !== null);
  if (!hasCurve && points.length === 0) return <p>The load was too short for this chart.</p>;
  const drawn: readonly LoadFigures[] = hasCurve ? steps : points;
  const values = drawn.map((one) => [one.achievedRate, p99Of(one)] as const);
  const harmed = drawn.filter((one) => hasViolation(one, report));
  const dots = (frame: Frame): VNode => (
    <>
      {hasCurve
        ? steps.map((step) => !harmed.includes(step) && <StepDot key={step.atMs} step={step} frame={frame} />)
        : values.map(([rate, ms], index) => (
            <circle key={index} class="speck" cx={frame.x(rate)} cy={frame.y(ms)} r={3} />
          ))}
      {harmed.map((one) => (
        <HarmMark key={one.atMs} x={frame.x(one.achievedRate)} y={frame.y(p99Of(one))} />
      ))}
      {hasCurve && <LimitLabels report={report} frame={frame} />}
    </>
  );
  return (
    <>
      <Chart
        label="Latency at p99 against achieved operations per second"
        width={400}
        height={height}
        labelsWidth={0}
        x={linearAxis(values.map(([rate]) => rate))}
        y={latencyAxis(values.map(([, ms]) => ms))}
        lines={hasCurve ? [{ label: "p99", look: "light", points: curveOf(steps, report) }] : []}
        inFront={dots}
      />
      <p>
        {hasCurve
          ? "Achieved operations/s. Each dot is one offered rate: filled if the service held it, hollow if not."
          : `Achieved operations/s. Each dot is ${clockText(points[0]?.durationMs ?? 0)} of the run${report.peak === null ? "" : " with keys"}.`}
        {harmed.length > 0 && " Red marks had violations."}
      </p>
    </>
  );
}

/** Connects the rates up to the one that was held, and the one that broke. Beyond that, the dots are in no order. */
function curveOf(steps: readonly LoadStep[], report: LoadReport): Point[] {
  const { held, broken } = limitOf(report);
  return steps
    .filter((step) => step === broken || (step.isHeld && step.offeredRate <= (held?.offeredRate ?? 0)))
    .map((step) => [step.achievedRate, p99Of(step)]);
}

function p99Of(figures: LoadFigures): number {
  return latencyMs(figures, "p99") ?? 0;
}

function StepDot({ step, frame: { x, y } }: { step: LoadStep; frame: Frame }): VNode {
  const rates = `${rateText(step.offeredRate)} offered, ${rateText(step.achievedRate)} achieved`;
  return (
    <circle class={step.isHeld ? "dot" : "open"} cx={x(step.achievedRate)} cy={y(p99Of(step))} r={4}>
      <title>{`${rates}, p99 ${latencyText(step, "p99")}`}</title>
    </circle>
  );
}

function LimitLabels({ report, frame: { x, y, left, right } }: { report: LoadReport; frame: Frame }): VNode {
  const { held, broken } = limitOf(report);
  const heldY = held === null ? Infinity : y(p99Of(held));
  const label = (step: LoadStep, text: string, tone: string, at: number): VNode => (
    <text
      x={inside(x(step.achievedRate) - 16 - text.length * 4, text, left + 12, right)}
      y={at}
      class={`b halo ${tone}`}
      text-anchor="middle"
    >
      {text}
    </text>
  );
  return (
    <>
      {held && !hasViolation(held, report) && <circle class="held-dot" cx={x(held.achievedRate)} cy={heldY} r={6} />}
      {held && label(held, `held ${perSecond(held.offeredRate)}`, "g", heldY - 10)}
      {broken &&
        label(broken, `broke at ${perSecond(broken.offeredRate)}`, "f", Math.min(y(p99Of(broken)) + 2, heldY - 24))}
    </>
  );
}

const BAR_WIDTH = 398;

export function PeakChart({ report: { peak, steps } }: { report: LoadReport }): VNode | null {
  if (peak === null) return null;
  // The baseline runs twice, before and after the keys.
  const p99In = (kind: LoadStep["kind"]): string =>
    steps.flatMap((step) => (step.kind === kind ? [latencyText(step, "p99")] : [])).join(", ");
  const rows = [
    { name: "with keys", rate: peak.withKeys, p99: p99In("with-keys") },
    { name: "without keys", rate: peak.withoutKeys, p99: p99In("without-keys") },
  ];
  const most = Math.max(1, peak.withKeys, peak.withoutKeys);
  return (
    <svg class="pic small peak" viewBox="0 0 400 104" role="img">
      <title>{rows.map(({ name, rate }) => `${perSecond(rate)} ${name}`).join(", ")}</title>
      {rows.map(({ name, rate, p99 }, index) => (
        <g key={name} transform={`translate(1 ${index * 52})`}>
          <text y={15} class="b">{`${perSecond(rate)} ${name}`}</text>
          <text x={BAR_WIDTH} y={15} class="s" text-anchor="end">
            {`p99 ${p99}`}
          </text>
          <rect class={index === 0 ? "dot" : "part"} y={23} width={Math.round((rate / most) * BAR_WIDTH)} height={18} />
        </g>
      ))}
    </svg>
  );
}
