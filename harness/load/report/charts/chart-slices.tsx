/** Converts time intervals (slices) to the points of a chart line, and to hover areas with tooltips. */
import type { VNode } from "preact";
import type { Frame, Point } from "./chart.tsx";
import { clockText } from "./chart-axis.ts";

export interface Slice {
  readonly atMs: number;
  readonly durationMs: number;
}

export function endOf(slices: readonly Slice[]): number {
  const { atMs = 0, durationMs = 0 } = slices.at(-1) ?? {};
  return atMs + durationMs;
}

/**
 * Plots each value at the middle of its time slice. Extends the line to the start of the first slice and the end of the
 * last.
 */
export function pointsOf<One extends Slice>(slices: readonly One[], read: (slice: One) => number | null): Point[] {
  const [first, last] = [slices[0], slices.at(-1)];
  if (first === undefined || last === undefined) return [];
  const middles = slices.map((slice): Point => [slice.atMs + slice.durationMs / 2, read(slice)]);
  return [[first.atMs, read(first)], ...middles, [endOf(slices), read(last)]];
}

interface HoverProps<One> {
  readonly slices: readonly One[];
  readonly frame: Frame;
  readonly text: (slice: One) => string;
}

export function Hover<One extends Slice>({ slices, frame, text }: HoverProps<One>): VNode | null {
  const { x, top, bottom, isNarrow } = frame;
  if (isNarrow) return null;
  return (
    <>
      {slices.map((slice) => (
        <path
          key={slice.atMs}
          class="hover"
          d={`M${x(slice.atMs)} ${top}H${x(endOf([slice]))}V${bottom}H${x(slice.atMs)}z`}
        >
          <title>{`At ${clockText(slice.atMs)}: ${text(slice)}`}</title>
        </path>
      ))}
    </>
  );
}
