/** The latency of each route of a journey, on one scale. */
import type { VNode } from "preact";
import { Legend } from "../charts/chart.tsx";
import type { LoadReport } from "../load-report.ts";
import { latencyMs, latencyText, perSecond } from "../load-texts.ts";
import { percentText } from "../load-words.ts";
import { SWATCHES } from "./load-swatches.tsx";

const WIDTH = 800;
const ROW = 34;
const NAME_CHARACTERS_MAX = 56;

export function RouteChart({ report: { figures } }: { report: LoadReport }): VNode {
  const rows = Object.entries(figures.byOperation ?? {}).filter(([, own]) => own.requests > 0);
  const mostMs = Math.max(0.001, ...rows.map(([, own]) => latencyMs(own, "p99") ?? 0));
  return (
    <>
      <Legend
        entries={[
          [SWATCHES.dark, "latency at p50"],
          [SWATCHES.light, "latency at p99"],
        ]}
      />
      <svg class="pic routes" viewBox={`0 0 ${WIDTH} ${rows.length * ROW}`} width={WIDTH} role="img">
        <title>Latency at p50 (dark) and at p99 (light)</title>
        {rows.map(([name, own], index) => (
          <g key={name} transform={`translate(0 ${index * ROW})`}>
            <text y={14} class="b">
              {name.slice(0, NAME_CHARACTERS_MAX)}
            </text>
            <text x={WIDTH} y={14} class={own.errors > 0 ? "s f" : "s"} text-anchor="end">
              {`${perSecond(own.achievedRate)}, p50 ${latencyText(own, "p50")}, p99 ${latencyText(own, "p99")}, errors ${percentText(own.errors / own.requests)}`}
            </text>
            {(["p99", "p50"] as const).map((one) => (
              <rect
                key={one}
                class={one === "p50" ? "dot" : "part"}
                y={19}
                width={Math.round(((latencyMs(own, one) ?? 0) / mostMs) * WIDTH)}
                height={8}
              />
            ))}
          </g>
        ))}
      </svg>
    </>
  );
}
