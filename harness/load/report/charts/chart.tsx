/** A line chart, drawn twice: wide with a label at the end of each line, and narrow with a legend. */
import { area, line } from "d3-shape";
import type { ComponentChildren, VNode } from "preact";
import { type Axis, type Scale, scaleOf } from "./chart-axis.ts";
import { widthOf } from "./text-width.ts";

/** A value of null interrupts the line. */
export type Point = readonly [x: number, y: number | null];

export interface Line {
  readonly label: string;
  readonly look: "strong" | "filled" | "light" | "dotted" | "plain" | "dashed" | "offered" | "shed";
  readonly points: readonly Point[];
}

/** The scales and edges of the plot area inside the SVG. Pages use them to position their own marks. */
export interface Frame {
  readonly x: Scale;
  readonly y: Scale;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  readonly isNarrow: boolean;
}

export interface ChartProps {
  /** What the chart shows, for readers who cannot see it. */
  readonly label: string;
  readonly width: number;
  readonly height: number;
  readonly x: Axis;
  readonly y: Axis;
  readonly lines: readonly Line[];
  /** The width reserved for the labels at the line ends. With 0, the chart draws neither labels nor its own legend. */
  readonly labelsWidth?: number;
  /** Room above the plot, for marks. */
  readonly headroom?: number;
  readonly behind?: (frame: Frame) => ComponentChildren;
  readonly inFront?: (frame: Frame) => ComponentChildren;
}

const NARROW_WIDTH = 350;
const LEFT = 56;
const AXIS_HEIGHT = 22;
const LABEL_HEIGHT = 15;
const LABEL_CLASSES = {
  strong: "b w",
  filled: "b w",
  light: "s w",
  dotted: "s w",
  plain: "s",
  dashed: "s",
  offered: "s",
  shed: "s f",
};

export function Chart(props: ChartProps): VNode {
  return (
    <>
      <Drawing {...props} isNarrow={false} />
      <Drawing {...props} width={NARROW_WIDTH} labelsWidth={0} isNarrow />
      {props.labelsWidth !== 0 && <Legend entries={props.lines.map(entryOf)} isNarrow />}
    </>
  );
}

function Drawing(props: ChartProps & { readonly isNarrow: boolean }): VNode {
  const { width, height, lines, isNarrow, labelsWidth = 104, headroom = 0 } = props;
  const [right, top, bottom] = [width - Math.max(8, labelsWidth), 8 + headroom, height - AXIS_HEIGHT];
  const [x, y] = [scaleOf(props.x, LEFT, right), scaleOf(props.y, bottom, top)];
  const frame = { x, y, left: LEFT, right, top, bottom, isNarrow };
  const isDefined = ([, value]: Point): boolean => value !== null;
  const [xOf, yOf] = [([at]: Point) => x(at), ([, value]: Point) => y(value ?? 0)];
  const curve = line(xOf, yOf).defined(isDefined);
  const filling = area(xOf, bottom, yOf).defined(isDefined);
  return (
    <svg class={isNarrow ? "pic narrow" : "pic wide-pic"} viewBox={`0 0 ${width} ${height}`} role="img">
      <title>{props.label}</title>
      {props.behind?.(frame)}
      {lines.map(({ look, points }) => look === "offered" && <path class="shortfall" d={filling(points) ?? ""} />)}
      {lines.map(({ look, points }) => look === "filled" && <path class="area" d={filling(points) ?? ""} />)}
      <Grid x={props.x} y={props.y} frame={frame} width={width} />
      {lines.map(({ label, look, points }) => (
        <path key={label} class={`curve ${look}`} d={curve(points) ?? ""} />
      ))}
      {labelsWidth > 0 && <Labels lines={lines} frame={frame} />}
      {props.inFront?.(frame)}
    </svg>
  );
}

function Grid({ x, y, frame, width }: { x: Axis; y: Axis; frame: Frame; width: number }): VNode {
  const { left, right, top, bottom } = frame;
  return (
    <>
      {y.ticks(Math.max(2, Math.min(5, Math.floor((bottom - top) / 36)))).map((tick) => (
        <g key={tick}>
          <path class="grid" d={`M${left} ${frame.y(tick)}H${right}`} />
          <text x={left - 8} y={frame.y(tick) + 4} class="s" text-anchor="end">
            {y.text(tick)}
          </text>
        </g>
      ))}
      <path class="thin" d={`M${left} ${bottom}H${right}`} />
      {x.ticks(Math.max(3, Math.floor((right - left) / 70))).map((tick) => (
        <g key={tick}>
          <path class="thin" d={`M${frame.x(tick)} ${bottom}v4`} />
          <text x={inside(frame.x(tick), x.text(tick), 0, width)} y={bottom + 18} class="s" text-anchor="middle">
            {x.text(tick)}
          </text>
        </g>
      ))}
    </>
  );
}

/** Moves the middle of a text so that all of it is between two edges. */
export function inside(middle: number, text: string, left: number, right: number): number {
  const half = widthOf(text, "small") / 2;
  return Math.round(Math.max(left + half, Math.min(middle, right - half)));
}

/** Each label is at the height of the end of its line. Labels that would overlap move apart. */
function Labels({ lines, frame: { y, right, bottom } }: { lines: readonly Line[]; frame: Frame }): VNode {
  const labels = lines
    .flatMap(({ label, look, points }) => {
      const last = points.findLast(([, value]) => value !== null)?.[1] ?? null;
      return last === null ? [] : [{ label, look, at: y(last) }];
    })
    .sort((one, other) => one.at - other.at);
  let above = -Infinity;
  for (const [index, one] of labels.entries()) {
    const lowest = bottom - (labels.length - 1 - index) * LABEL_HEIGHT;
    one.at = Math.min(lowest, Math.max(one.at, above + LABEL_HEIGHT));
    above = one.at;
  }
  return (
    <>
      {labels.map(({ label, look, at }) => (
        <g key={label} transform={`translate(${right + 8} ${Math.round(at)})`}>
          <path class={`curve ${look}`} d="M0 0h14" />
          <text x={19} y={4} class={LABEL_CLASSES[look]}>
            {label}
          </text>
        </g>
      ))}
    </>
  );
}

/** False if the chart does not have this element. */
type Entry = readonly [swatch: VNode, label: string] | false;

/** Says what the lines, areas, and marks of a chart mean. With `isNarrow`, only a narrow screen shows it. */
export function Legend({ entries, isNarrow }: { entries: readonly Entry[]; isNarrow?: boolean }): VNode {
  const shown = entries.filter((entry) => entry !== false);
  return (
    <ul class={isNarrow ? "legend narrow" : "legend"}>
      {shown.map(([swatch, label]) => (
        <li key={label}>
          <svg width={20} height={14} aria-hidden="true">
            {swatch}
          </svg>
          {label}
        </li>
      ))}
    </ul>
  );
}

export function entryOf({ label, look }: Line): Entry {
  return [<path key={look} class={`curve ${look}`} d="M1 7H19" />, label];
}

export function valuesIn(lines: readonly Line[]): number[] {
  return lines.flatMap(({ points }) => points.flatMap(([, value]) => value ?? []));
}
