/** The last line of a report on the terminal. Scripts read it, so its start and its end keep their form. */

import { exitCodes } from "../../../core/exit.ts";
import { MERGE_DECIDES, shardFinding } from "../../parts/shard-report.ts";
import type { Report } from "../../report.ts";
import { resultOf } from "../failures/known-text.ts";
import { type Colors, paint } from "./terminal-style.ts";

export interface Waited {
  /** From the start of the command to this line. Default: the time that the report has recorded. */
  readonly waitedMs?: number | undefined;
}

export interface Ending extends Waited {
  /** Default: the exit code that the report alone gives. */
  readonly exitCode?: number;
}

export function timeText({ durationMs }: { readonly durationMs: number }, { waitedMs = durationMs }: Waited): string {
  return `${(waitedMs / 1000).toFixed(1)} s`;
}

/** Its first word follows from the exit code. After Ctrl-C, a failure that was found stays a failure. */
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
