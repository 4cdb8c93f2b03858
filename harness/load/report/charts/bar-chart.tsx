/** One figure of several targets, as bars on one scale. */
import type { VNode } from "preact";
import { largest } from "./chart-axis.ts";

export interface Bar {
  readonly name: string;
  /** The first target gets a solid bar, and the others an outline. */
  readonly isFirst: boolean;
  /** Null if it was not measured. `text` then says so. */
  readonly value: number | null;
  readonly interval?: readonly [low: number, high: number] | undefined;
  readonly text: string;
  readonly isHarm?: boolean;
}

const WIDTH = 360;

export function BarChart({ title, unit, bars }: { title: string; unit?: string; bars: readonly Bar[] }): VNode {
  const most = largest(bars.flatMap(({ value, interval }) => [value ?? 0, ...(interval ?? [])])) || 1;
  const x = (value: number): number => 1 + Math.round((Math.max(0, value) / most) * (WIDTH - 2));
  return (
    <div>
      <h2>
        {title} {unit && <span>{unit}</span>}
      </h2>
      <ul class="bar-rows">
        {bars.map(({ name, isFirst, value, interval, text, isHarm }) => (
          <li key={name}>
            <span>{name}</span> <strong class={isHarm ? "harm" : value === null ? "soft" : ""}>{text}</strong>
            <svg viewBox={`0 0 ${WIDTH} 16`} preserveAspectRatio="none" aria-hidden="true">
              <path class="zero" d="M1 0V16" />
              <rect
                class={isHarm ? "harm-bar" : isFirst ? "dot" : "part"}
                x={1}
                y={2}
                width={x(value ?? 0) - 1}
                height={12}
              />
              {interval && <path class="naive" d={`M${x(interval[0])} 4v8m0 -4H${x(interval[1])}m0 -4v8`} />}
            </svg>
          </li>
        ))}
      </ul>
    </div>
  );
}
