/** Hooks that run before and after every command. */

import type { Command } from "commander";
import { rememberReportFolder } from "../api/reports/last-page.ts";
import { isDirect } from "../api/target/direct-options.ts";
import { adviseAtDeadline } from "../api/terminal/interruption.ts";
import { noticeOwnTarget } from "./output/notice.ts";
import { unjudgedLines } from "./unjudged-histories.ts";

/** Without a target, these commands test the reference service. */
const WITH_DEFAULT_TARGET = ["run", "explore", "fuzz", "load", "bench"] as const;

export function beforeCommand(command: Command): void {
  const name = WITH_DEFAULT_TARGET.find((one) => one === command.name());
  const { reportDir, resume } = command.opts<{ reportDir?: string; resume?: boolean }>();
  if (name !== undefined && command.args.length === 0 && !isDirect(command.opts()) && !resume) noticeOwnTarget(name);
  if (reportDir !== undefined) adviseAtDeadline(() => unjudgedLines(reportDir));
}

export async function afterCommand(command: Command): Promise<void> {
  const { reportDir, dryRun } = command.opts<{ reportDir?: string; dryRun?: boolean }>();
  if (reportDir !== undefined && !dryRun) await rememberReportFolder(reportDir);
}
