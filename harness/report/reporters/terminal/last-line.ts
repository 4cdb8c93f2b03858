/** The last line of the terminal report. Scripts parse it, so the format of its start and end must stay stable. */

import { exitCodes } from "../../../core/exit.ts";
import { MERGE_DECIDES, shardFinding } from "../../parts/shard-report.ts";
import type { Report } from "../../report.ts";
import { resultOf } from "../failures/known-text.ts";
import { type Colors, paint } from "./terminal-style.ts";

export interface Waited {
  /** The time since the command started. Default: the duration in the report. */
  readonly waitedMs?: number | undefined;
}

export interface Ending extends Waited {
  /** Default: the exit code that the report alone gives. */
  readonly exitCode?: number;
}

export function timeText({ durationMs }: { readonly durationMs: number }, { waitedMs = durationMs }: Waited): string {
  return `${(waitedMs / 1000).toFixed(1)} s`;
}

/** The exit code determines the first word. After Ctrl-C, the word is still `FAIL` if a failure was found. */
export function lastLine(
  report: Pick<Report, "verdict" | "shard" | "known" | "failsOnLimits">,
  exitCode: number,
  figures: string,
  colors: Colors,
): string {
  const line = (word: string, state: Report["verdict"], text = figures): string =>
    `${paint(state, colors)(colors.bold(word))}  ${text}`;
  switch (exitCode) {
    case exitCodes.pass:
      if (report.shard === undefined) return line("PASS", "pass");
      return `${colors.bold("SHARD")} ${shardFinding(report.shard, report)}: ${figures}; ${MERGE_DECIDES}`;
    case exitCodes.violated:
      return line("FAIL", "fail");
    case exitCodes.inconclusive:
      return line("INCONCLUSIVE", "inconclusive");
    case exitCodes.interrupted:
      return resultOf(report) === "fail" ? line("FAIL", "fail") : line("INCONCLUSIVE", "inconclusive");
    default:
      return line("ERROR", "fail", `an error ended the command; until then ${figures}`);
  }
}
