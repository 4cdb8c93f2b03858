/** What `idemproof merge` and `merge()` do with the shards of `run`, `explore`, and `fuzz`. */

import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { emptyOf, RUN_FILES } from "../../history/report-directory.ts";
import { SHARD_FILE } from "../../history/shard-folder.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { knownFiles } from "../failures/known-reports.ts";
import { saveReportsWith } from "../reports/save-reports.ts";
import { shownPath } from "../reports/shown-path.ts";
import type { PartObserver } from "../run/finished-run.ts";
import { type Observer, runParts } from "../run/run-parts.ts";
import type { WholeRun } from "../run/whole-run.ts";
import { type ShardPlan, shardPlanSchema } from "../shards/shard-plan.ts";
import type { FoundShards } from "./find-shards.ts";
import { mergePart } from "./merge-part.ts";
import { claimOutput, type MergeChoices } from "./output.ts";

export async function mergeRuns(shards: FoundShards, choices: MergeChoices, observer: Observer): Promise<WholeRun> {
  if (choices.baseline !== undefined)
    throw new Failure(
      "usage",
      "found --baseline, expected it only for the shards of a load. Remove it, or use --known",
    );
  const plan = await planOf(shards, choices);
  await using output = await claimOutput(choices.reportDir);
  const run = async (
    part: ShardPlan["parts"][number],
    { progress, onJudged, onSaved }: PartObserver,
  ): Promise<void> => {
    const directory = join(output.path, part.folder);
    await emptyOf(directory, RUN_FILES);
    progress.step("judging");
    const one = await mergePart(shards, part, plan, { directory, progress });
    onJudged(one);
    await saveReportsWith(one.report, directory, () => htmlReport(one.report, one.excerpts));
    await onSaved(one);
  };
  return await runParts({ parts: plan.parts, directory: output.path, run }, observer);
}

async function planOf([{ directory, mark }]: FoundShards, choices: MergeChoices): Promise<ShardPlan> {
  const { data: plan } = shardPlanSchema.safeParse(mark.plan);
  if (plan === undefined) {
    const advice = "Merge with the version of Idemproof that ran the shards";
    throw new Failure("usage", `${shownPath(join(directory, SHARD_FILE))} has no plan that can be read. ${advice}`);
  }
  const known = [...(plan.known ?? []), ...((await knownFiles(choices.known)) ?? [])];
  return { ...plan, ...(known.length > 0 && { known }), failOnLimits: plan.failOnLimits || choices.failOnLimits };
}
