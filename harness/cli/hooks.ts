/** Hooks that run before and after every command. */

import type { Command } from "commander";
import { rememberReportFolder } from "../api/reports/last-page.ts";
import { adviseAtDeadline } from "../api/terminal/interruption.ts";
import { unjudgedLines } from "./unjudged-histories.ts";

export function beforeCommand(command: Command): void {
  const { reportDir } = command.opts<{ reportDir?: string }>();
  if (reportDir !== undefined) adviseAtDeadline(() => unjudgedLines(reportDir));
}

export async function afterCommand(command: Command): Promise<void> {
  const { reportDir, dryRun } = command.opts<{ reportDir?: string; dryRun?: boolean }>();
  if (reportDir !== undefined && !dryRun) await rememberReportFolder(reportDir);
}
