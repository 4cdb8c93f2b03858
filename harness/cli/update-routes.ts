/**
 * `run --update-routes` updates the snapshot, but changes no verdict. It answers no open question, and keeps each saved
 * line that causes a failure or a question.
 */

import { routeGroupsOf, saveSnapshots } from "../api/reports/save-snapshots.ts";
import type { RunChoices } from "../api/run/run-target.ts";
import type { WholeRun } from "../api/run/whole-run.ts";
import type { TargetPart, TargetParts } from "../api/target/target-parts.ts";
import { Failure } from "../core/fail.ts";

export function forUpdate(
  [first, ...others]: TargetParts,
  { shard }: RunChoices,
  acceptsUnreplayed: boolean,
): TargetParts {
  if (![first, ...others].some(({ target }) => target.file.journeys))
    throw new Failure("usage", "--update-routes: found no `journeys`, expected a target file that has them");
  if (shard)
    throw new Failure(
      "usage",
      "found --update-routes with --shard, expected one of them: all shards must read the same snapshot",
    );
  const marked = (part: TargetPart): TargetPart => ({
    ...part,
    target: { ...part.target, updatesSnapshots: true, acceptsUnreplayed },
  });
  return [marked(first), ...others.map(marked)];
}

export async function updateRoutes(
  parts: TargetParts,
  whole: WholeRun,
  { route, since, against, bail, budgetMs }: RunChoices,
): Promise<void> {
  const groups = whole.parts.flatMap(({ judgement }) => routeGroupsOf(judgement));
  const [routeList] = whole.parts.flatMap(({ judgement }) => judgement.history.routeList ?? []);
  if (groups.length === 0) return;
  const isComplete =
    !route && !since && !against && !bail && !budgetMs && whole.parts.every(({ report }) => report.ending === "done");
  for (const { target } of parts)
    for (const line of await saveSnapshots(target, groups, isComplete ? "only" : "some", routeList))
      process.stderr.write(`${line}\n`);
}
