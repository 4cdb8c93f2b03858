/** After a failed run, tells the user how to check a repair, and how to accept the failures so that CI passes. */

import { join, sep } from "node:path";
import { failingCauses } from "../../api/failures/failing-causes.ts";
import { ownCommand } from "../../api/own-command.ts";
import { packageRoot } from "../../api/package.ts";
import { accessArguments } from "../../api/run/backends.ts";
import type { EngineChoices } from "../../api/run/engine-options.ts";
import type { WholeRun } from "../../api/run/whole-run.ts";
import type { TargetPart } from "../../api/target/target-parts.ts";
import { shellWord } from "../../core/shell-word.ts";
import { acceptCommandOf } from "../../report/numbered.ts";

/**
 * Returns null if the target is not the user's own file, already has known failures, or would not pass even with this
 * run's failures accepted.
 */
export function knownNotice({ source, target }: TargetPart, { parts, report }: WholeRun): string | null {
  const reports = parts.map(({ report }) => report);
  const isOwn = source?.kind === "file" && !target.directory.startsWith(join(packageRoot, "targets") + sep);
  const isWhole = reports.every(
    ({ ending, shard, known, failsOnLimits, routes = [], scenarios }) =>
      ending === "done" &&
      !(shard || known || failsOnLimits) &&
      !routes.some(({ obstacles }) => obstacles) &&
      !scenarios.some(({ skipKind }) => skipKind === "bail"),
  );
  if (!isOwn || !isWhole || !reports.some(({ verdict }) => verdict === "fail")) return null;
  const command = acceptCommandOf(report, 1, "known");
  return command ? `to let a failure pass for now, accept its number: ${command}` : null;
}

/** The `again` command, if a journey has a new failure. Failures of operations each show their own. */
export function againCommandOf({ report }: WholeRun, choices: EngineChoices): string | undefined {
  const isKept = report.recipe !== null && failingCauses(report).some(({ lead, target }) => lead.route && target);
  const words = [ownCommand("again"), ...accessArguments(choices).map(shellWord)];
  return isKept && !report.shard ? words.join(" ") : undefined;
}
