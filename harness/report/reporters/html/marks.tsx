/** Small shapes that pages share. Each has words beside it, so a picture needs no legend. */
import { symbol, symbolSquare } from "d3-shape";
import type { VNode } from "preact";

/** The path of a square, which becomes a diamond when rotated by 45 degrees. d3 takes the size as an area. */
const FILLED = symbol(symbolSquare, 90)() ?? "";
const RING = symbol(symbolSquare, 240)() ?? "";
const TURNED = "rotate(45)";

/** Draws a diamond for one effect. A duplicate effect (`excess`) also gets a ring. */
export function MarkShape({ kind, x, y }: { kind: "effect" | "excess"; x: number; y: number }): VNode {
  return (
    <g transform={`translate(${Math.round(x)} ${y})`}>
      <path class={kind} d={FILLED} transform={TURNED} />
      {kind === "excess" && <path class="ring" d={RING} transform={TURNED} />}
    </g>
  );
}

export function Bolt({ x, y }: { x: number; y: number }): VNode {
  return <path class="bolt" d="M3 -9L-6 3h5l-2 8 9-12h-5z" transform={`translate(${Math.round(x)} ${y})`} />;
}
