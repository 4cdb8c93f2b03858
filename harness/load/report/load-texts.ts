/** Figures of a load as its reports show them. */

import { clockText } from "./charts/chart-axis.ts";
import type { Disruption, LoadFigures, LoadReport, LoadStep } from "./load-report.ts";
import { countText, NOTHING, percentText, rateText, timeText } from "./load-words.ts";

export const STEP_NAMES: Readonly<Record<LoadStep["kind"], string>> = {
  rate: "rate",
  search: "search",
  confirm: "confirmation",
  faults: "faults",
  overload: "overload",
  recovery: "recovery",
  "warm-up": "warm-up",
  "with-keys": "with keys",
  "without-keys": "without keys",
};

type Latencies = Pick<LoadFigures, "latencyMicros">;
type Percentile = keyof NonNullable<LoadFigures["latencyMicros"]>;

export function latencyMs({ latencyMicros }: Latencies, percentile: Percentile): number | null {
  return latencyMicros === null ? null : latencyMicros[percentile] / 1000;
}

export function latencyText(figures: Latencies, percentile: Percentile): string {
  const ms = latencyMs(figures, percentile);
  return ms === null ? NOTHING : timeText(ms * 1000);
}

export function shareText(figures: LoadFigures, count: "shed" | "errors"): string {
  return figures.requests === 0 ? NOTHING : percentText(figures[count] / figures.requests);
}

export function perSecond(rate: number): string {
  return `${rateText(rate)}/s`;
}

export function lateText({ lateMicros, notStarted }: LoadStep): string {
  return `generator ${timeText(lateMicros)} late${notStarted > 0 ? `, ${countText(notStarted)} not started` : ""}`;
}

export function recoveryText({ recovery, recoveryMs }: Disruption): string {
  if (recovery === "not-recovered") return "did not recover";
  if (recovery === "unknown" || recoveryMs === null) return "unknown";
  return recoveryMs < 50 ? "at once" : clockText(recoveryMs);
}

/** The notes that do not limit the result. The last one says what this kind of load never tests. */
export function detailsOf({ load, details = [] }: LoadReport): readonly string[] {
  const untested = load.isOfJourneys
    ? "a load sends no races between routes, and looks for no untested routes"
    : "a load does not test each route in each situation";
  return [...details, `${untested}: \`idemproof run\` does`];
}

export function modeText({ load: { mode, connections } }: LoadReport): string {
  switch (mode) {
    case "rate":
      return "fixed rate";
    case "stages":
      return "stages";
    case "search":
      return "search for the highest rate";
    case "connections":
      return `closed loop with ${connections} ${connections === 1 ? "connection" : "connections"}`;
  }
}

/** Names the operations that a violation hit, and one key. Empty if its message does that. */
export function hitTexts({ operations = [], key }: LoadReport["violations"][number]): readonly string[] {
  if (operations.length === 0) return [];
  const names = `${operations.length === 1 ? "operation" : "operations"} ${operations.join(" and ")}`;
  return [`in the ${names}${key === null ? "" : `, for example with the key ${key}`}`];
}
