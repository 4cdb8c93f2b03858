/** Marks on the time axis of a load: faults and overload, the parts of a closed loop, and harm. */
import type { VNode } from "preact";
import { counted } from "../../../report/reporters/counted.ts";
import { Bolt, MarkShape } from "../../../report/reporters/html/marks.tsx";
import type { Frame } from "../charts/chart.tsx";
import { shortened, widthOf } from "../charts/text-width.ts";
import type { LoadReport } from "../load-report.ts";
import { STEP_NAMES } from "../load-texts.ts";

export interface MarksProps {
  readonly report: LoadReport;
  readonly frame: Frame;
}

const ROW_HEIGHT = 20;
/** Marks that are closer than this would overlap, so only the first is drawn. */
const GAP_MIN = 16;

interface Span {
  readonly label: string;
  readonly atMs: number;
  /** The number of a fault in the table of recoveries. Null if the span is not a fault. */
  readonly number: number | null;
}

/**
 * More marks would hide the chart. Above this count, each fault gets a small tick, and only those without a recovery
 * get a mark.
 */
const FAULTS_MARKED_MAX = 24;

function markedFaults({ disruptions }: LoadReport): LoadReport["disruptions"] {
  if (disruptions.length <= FAULTS_MARKED_MAX) return disruptions;
  return disruptions.filter(({ recovery }) => recovery === "not-recovered");
}

function spansOf(report: LoadReport): Span[] {
  const { disruptions, steps, load } = report;
  const parts = (load.mode === "connections" ? steps : []).map(({ kind, atMs }) => ({
    label: STEP_NAMES[kind],
    atMs,
    number: null,
  }));
  const faults = markedFaults(report).map((fault) => ({
    label: `${fault.id === "overload" ? "overload" : fault.label}${fault.recovery === "not-recovered" ? ", no recovery" : ""}`,
    atMs: fault.atMs,
    number: disruptions.indexOf(fault) + 1,
  }));
  return [...parts, ...faults].sort((one, other) => one.atMs - other.atMs);
}

function harmedPoints({ timeline }: LoadReport): LoadReport["timeline"] {
  return timeline.filter(({ violations }) => violations > 0);
}

/** The height that `TopMarks` needs above the plot. */
export function headroomOf(report: LoadReport): number {
  return [spansOf(report), harmedPoints(report)].filter(({ length }) => length > 0).length * ROW_HEIGHT;
}

export function Bands({ report, frame: { x, top, bottom } }: MarksProps): VNode {
  const band = (fromMs: number, untilMs: number): string =>
    `M${x(fromMs)} ${top}H${Math.max(x(untilMs), x(fromMs) + 1.5)}V${bottom}H${x(fromMs)}z`;
  const harmed = harmedPoints(report).map(({ atMs, durationMs }) => band(atMs, atMs + durationMs));
  return (
    <>
      <path
        class="band fault"
        d={markedFaults(report)
          .map(({ atMs, untilMs }) => band(atMs, untilMs))
          .join("")}
      />
      <path class="band harmed" d={harmed.join("")} />
    </>
  );
}

export function TopMarks({ report, frame }: MarksProps): VNode {
  const { disruptions } = report;
  const y = frame.top - (harmedPoints(report).length > 0 ? ROW_HEIGHT : 0) - 12;
  return (
    <>
      <SpanMarks spans={spansOf(report)} frame={frame} y={y} />
      {disruptions.length > FAULTS_MARKED_MAX && (
        <>
          <path
            class="fault-ticks"
            d={disruptions.map(({ atMs }) => `M${frame.x(atMs)} ${frame.bottom}v-5`).join("")}
          />
          <text
            x={frame.left + 4}
            y={frame.bottom - 10}
            class="s f"
          >{`each tick is one of ${disruptions.length} faults`}</text>
        </>
      )}
      <HarmMarks report={report} frame={frame} />
    </>
  );
}

/** Shows each fault's number from the table of recoveries, and its label if that fits. */
function SpanMarks({ spans, frame: { x, right, bottom, isNarrow }, y }: { spans: Span[]; frame: Frame; y: number }) {
  const shown = apart(spans, ({ atMs }) => x(atMs));
  return (
    <>
      {shown.map(({ label, atMs, number }, index) => {
        const next = shown[index + 1];
        const start = x(atMs) + (number === null ? 5 : 10);
        const room = (next === undefined ? right + (isNarrow ? 8 : 100) : x(next.atMs) - 8) - start;
        const texts = number === null ? [label] : [`#${number} ${shortened(label, 56)}`, `#${number}`];
        if (label === "overload") texts.unshift(label);
        return (
          <g key={index}>
            <title>{label}</title>
            {number === null ? <path class="thin" d={`M${x(atMs)} ${y - 8}V${bottom}`} /> : <Bolt x={x(atMs)} y={y} />}
            <text x={start} y={y + 5} class={number === null ? "s" : "s f"}>
              {texts.find((text) => widthOf(text, "small") <= room)}
            </text>
          </g>
        );
      })}
    </>
  );
}

function HarmMarks({ report, frame: { x, top, right } }: MarksProps): VNode | null {
  const points = harmedPoints(report);
  const places = apart(
    points.map(({ atMs, durationMs }) => x(atMs + durationMs / 2)),
    (place) => place,
  );
  const [first, last] = [places[0], places.at(-1)];
  if (first === undefined || last === undefined) return null;
  const { judged, violations } = report;
  const total = violations.reduce((sum, { count }) => sum + count, 0);
  const text = judged.duplicated > 0 ? counted(judged.duplicated, "duplicate") : counted(total, "violation");
  const width = widthOf(text, "bold") + 14;
  const isBefore = first >= width;
  // Puts the label after the marks if it does not fit before them. If neither side has room, it replaces some marks.
  const isAfter = !isBefore && last + width <= right;
  const shown = isBefore || isAfter ? places : places.filter((place) => place === first || place > first + width + 8);
  return (
    <>
      {shown.map((place) => (
        <HarmMark key={place} x={place} y={top - 11} />
      ))}
      <text
        x={isBefore ? first - 14 : (isAfter ? last : first) + 14}
        y={top - 6}
        class="b h"
        text-anchor={isBefore ? "end" : "start"}
      >
        {text}
      </text>
    </>
  );
}

export function HarmMark({ x, y }: { x: number; y: number }): VNode {
  return (
    <g transform={`translate(${Math.round(x)} ${Math.round(y)}) scale(0.7)`}>
      <MarkShape kind="excess" x={0} y={0} />
    </g>
  );
}

function apart<One>(marks: readonly One[], placeOf: (mark: One) => number): One[] {
  const kept: One[] = [];
  for (const mark of marks) {
    const last = kept.at(-1);
    if (last === undefined || placeOf(mark) - placeOf(last) >= GAP_MIN) kept.push(mark);
  }
  return kept;
}
