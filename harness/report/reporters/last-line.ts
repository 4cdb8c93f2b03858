/** The last line of a report on the terminal. Scripts read it, so its start and its end keep their form. */
import type { Report } from "../report.ts";
import { MERGE_DECIDES, shardFinding } from "../shard-report.ts";
import { type Colors, paint } from "./terminal-style.ts";

export interface Waited {
  /** From the start of the command to this line. Default: the time that the report has recorded. */
  readonly waitedMs?: number | undefined;
}

export function timeText({ durationMs }: { readonly durationMs: number }, { waitedMs = durationMs }: Waited): string {
  return `${(waitedMs / 1000).toFixed(1)} s`;
}

export function lastLine(report: Report, result: Report["verdict"], figures: string, colors: Colors): string {
  if (result !== "pass" || report.shard === undefined)
    return `${paint(result, colors)(colors.bold(result.toUpperCase()))}  ${figures}`;
  return `${colors.bold("SHARD")} ${shardFinding(report.shard, report)}: ${figures}; ${MERGE_DECIDES}`;
}
