/** Draws the states of an object as SVG. */
import { curveBumpX, curveBumpY, line } from "d3-shape";
import type { VNode } from "preact";
import { Scrollable } from "../scrollable.tsx";
import type { Layout, Point } from "./layout.ts";
import { LINE_PIXELS, type TextBox } from "./text-box.ts";

export function Picture({ layout, label }: { layout: Layout; label: string }): VNode {
  const { width, height, boxes, arrows, axis } = layout;
  const pathOf = line<Point>(
    ({ x }) => x,
    ({ y }) => y,
  )
    .curve(axis === "y" ? curveBumpY : curveBumpX)
    .digits(0);
  return (
    <Scrollable label={label}>
      <svg width={width} height={height} viewBox={`0 0 ${width} ${height}`} role="img" aria-label={label}>
        {arrows.toReversed().map(({ from, to, tone, points }) => (
          <g key={from + to} class={tone}>
            <path class="shaft" d={pathOf(points) ?? ""} />
            <ArrowHead points={points} />
          </g>
        ))}
        {arrows.map((one) => (
          <Label key={one.from + one.to} box={one} kind={`label ${one.tone}`} />
        ))}
        {boxes.map((one) => (
          <Label key={one.id} box={one} kind={`box ${one.tone}`} />
        ))}
      </svg>
    </Scrollable>
  );
}

function ArrowHead({ points }: { points: readonly Point[] }): VNode | null {
  const [before, end] = points.slice(-2);
  if (before === undefined || end === undefined) return null;
  const degrees = (Math.atan2(end.y - before.y, end.x - before.x) * 180) / Math.PI;
  return <path class="tip" d="M1 0l-10 -5v10z" transform={`${shiftTo(end.x, end.y)} rotate(${Math.round(degrees)})`} />;
}

function Label({ box: { x, y, width, height, lines }, kind }: { box: TextBox & Point; kind: string }): VNode {
  return (
    <g class={kind} transform={shiftTo(x - width / 2, y - height / 2)}>
      <rect width={width} height={height} rx={6} />
      {lines.map((one, index) => (
        <text key={index} class={one.kind} x={width / 2} y={(index + 1) * LINE_PIXELS}>
          {one.text}
        </text>
      ))}
    </g>
  );
}

function shiftTo(x: number, y: number): string {
  return `translate(${Math.round(x)} ${Math.round(y)})`;
}
