/** A bar chart of latency percentiles. It replaces the chart of latency by rate if the load had only one rate. */
import type { VNode } from "preact";
import type { LoadReport } from "../load-report.ts";
import { latencyMs, latencyText } from "../load-texts.ts";

const PERCENTILES = ["p50", "p90", "p99", "p99.9", "max"] as const;
const [WIDTH, ROW, BAR_FROM, BAR_WIDTH] = [400, 26, 48, 290];

export function PercentileChart({ report: { figures, peak } }: { report: LoadReport }): VNode | null {
  const mostMs = latencyMs(figures, "max");
  if (mostMs === null) return null;
  return (
    <>
      <h2>
        Latency by percentile <span>{peak === null ? "of requests" : "of requests with keys"}</span>
      </h2>
      <svg class="pic small percentiles" viewBox={`0 0 ${WIDTH} ${PERCENTILES.length * ROW}`} role="img">
        <title>{PERCENTILES.map((one) => `${one} ${latencyText(figures, one)}`).join(", ")}</title>
        {PERCENTILES.map((one, index) => {
          const width = Math.max(1, Math.round(((latencyMs(figures, one) ?? 0) / (mostMs || 1)) * BAR_WIDTH));
          return (
            <g key={one} transform={`translate(0 ${index * ROW})`}>
              <text y={17} class="s">
                {one}
              </text>
              <rect class="part" x={BAR_FROM} y={5} width={width} height={16} />
              <text x={BAR_FROM + width + 6} y={17}>
                {latencyText(figures, one)}
              </text>
            </g>
          );
        })}
      </svg>
    </>
  );
}
