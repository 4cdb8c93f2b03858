/** Latency against the offered rate, which shows where a service breaks, and the peaks of a closed loop. */
import type { VNode } from "preact";
import { Chart, type Frame, Legend } from "../charts/chart.tsx";
import { latencyAxis, linearAxis } from "../charts/chart-axis.ts";
import { limitOf, rateSteps } from "../load-limit.ts";
import type { LoadFigures, LoadReport, LoadStep } from "../load-report.ts";
import { nounOf } from "../load-steps.ts";
import { latencyMs, latencyText, perSecond } from "../load-texts.ts";
import { rateText } from "../load-words.ts";
import { HarmMark } from "./load-marks.tsx";
import { hasViolation } from "./load-slices.ts";
import { SWATCHES } from "./load-swatches.tsx";

/** The chart of latency by rate needs at least this many measured rates. */
const RATES_MIN = 3;

function measuredSteps(report: LoadReport): readonly LoadStep[] {
  return rateSteps(report).filter(({ latencyMicros }) => latencyMicros !== null);
}

/** The rates must really differ. Random differences, as between the steps of a constant stage, give no curve. */
export function hasCurve(report: LoadReport): boolean {
  const rates = measuredSteps(report).map(({ offeredRate }) => offeredRate);
  return rates.length >= RATES_MIN && (rates.at(-1) ?? 0) > 1.2 * (rates[0] ?? 0);
}

export function ThroughputChart({ report, height }: { report: LoadReport; height: number }): VNode {
  const steps = measuredSteps(report);
  const harmed = steps.filter((one) => hasViolation(one, report));
  const dots = (frame: Frame): VNode => (
    <>
      {steps.map((step) => !harmed.includes(step) && <StepDot key={step.atMs} step={step} frame={frame} />)}
      {harmed.map((one) => (
        <HarmMark key={one.atMs} x={frame.x(one.offeredRate)} y={frame.y(p99Of(one))} />
      ))}
      <LimitDots report={report} frame={frame} />
    </>
  );
  const { held, broken } = limitOf(report);
  const unit = `${nounOf(report.load)}s/s`;
  return (
    <>
      <h2>
        Latency (p99) at each rate <span>{`offered ${unit}`}</span>
      </h2>
      <Chart
        label={`Latency at p99 against offered ${unit}`}
        width={400}
        height={height}
        labelsWidth={0}
        x={linearAxis(steps.map(({ offeredRate }) => offeredRate))}
        y={latencyAxis(steps.map(p99Of))}
        lines={[
          { label: "p99", look: "light", points: curveSteps(report).map((step) => [step.offeredRate, p99Of(step)]) },
        ]}
        inFront={dots}
      />
      <Legend
        entries={[
          steps.some(({ isHeld }) => isHeld) && [SWATCHES.dot, "held"],
          steps.some(({ isHeld }) => !isHeld) && [SWATCHES.ring, "not held"],
          held !== null && !harmed.includes(held) && [SWATCHES.heldDot, `highest: ${perSecond(held.offeredRate)}`],
          broken !== null &&
            !harmed.includes(broken) && [SWATCHES.brokenDot, `broke at ${perSecond(broken.offeredRate)}`],
          harmed.length > 0 && [SWATCHES.harmMark, "violations"],
        ]}
      />
    </>
  );
}

/**
 * The steps that the line connects: the rates up to the highest sustained one, the lowest failed rate, and the
 * overload. Other steps appear only as dots.
 */
export function curveSteps(report: LoadReport): readonly LoadStep[] {
  const { held, broken } = limitOf(report);
  return measuredSteps(report).filter(
    (step) =>
      step === broken || step.kind === "overload" || (step.isHeld && step.offeredRate <= (held?.offeredRate ?? 0)),
  );
}

function p99Of(figures: LoadFigures): number {
  return latencyMs(figures, "p99") ?? 0;
}

function StepDot({ step, frame: { x, y } }: { step: LoadStep; frame: Frame }): VNode {
  const rates = `${rateText(step.offeredRate)} offered, ${rateText(step.achievedRate)} achieved`;
  return (
    <circle class={step.isHeld ? "dot" : "open"} cx={x(step.offeredRate)} cy={y(p99Of(step))} r={4}>
      <title>{`${rates}, p99 ${latencyText(step, "p99")}`}</title>
    </circle>
  );
}

/**
 * Marks the highest held rate and the rate that broke. The legend has their values, because labels would cover nearby
 * dots.
 */
function LimitDots({ report, frame: { x, y } }: { report: LoadReport; frame: Frame }): VNode {
  const { held, broken } = limitOf(report);
  const dot = (step: LoadStep | null, look: string): VNode | null =>
    step === null || hasViolation(step, report) ? null : (
      <circle class={look} cx={x(step.offeredRate)} cy={y(p99Of(step))} r={6} />
    );
  return (
    <>
      {dot(broken, "broken-dot")}
      {dot(held, "held-dot")}
    </>
  );
}

const BAR_WIDTH = 398;

export function PeakChart({ report: { peak, steps } }: { report: LoadReport }): VNode | null {
  if (peak === null) return null;
  // A kind may have two steps: the baseline without keys runs before and after the step with keys.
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
