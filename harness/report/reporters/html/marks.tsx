/** Small shapes that pages share. Each has words beside it, so a picture needs no legend. */
import { symbol, symbolSquare } from "d3-shape";
import type { VNode } from "preact";

/** d3 measures symbols by their area. Turned by 45 degrees, a square is a diamond. */
const FILLED = symbol(symbolSquare, 90)() ?? "";
const RING = symbol(symbolSquare, 240)() ?? "";
const TURNED = "rotate(45)";

/** `excess`: one effect too many. */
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
