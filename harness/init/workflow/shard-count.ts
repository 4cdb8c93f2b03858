/** Decides how many shards the nightly run gets, from the routes in the snapshots of the journeys. */
import { dirname, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { parseSnapshot, snapshotTextAt } from "../../target-file/route-snapshot.ts";
import type { CiProject } from "./ci-project.ts";

/** A quick run of ten routes takes up to an hour in a large product. The rest of the budget is for a full run, and for new routes. */
const ROUTES_PER_SHARD = 10;
/** GitHub's limit for the jobs of a matrix. */
const JOBS_MAX = 256;

export function shardCountOf(project: CiProject): number {
  const routes = project.journeys.flatMap((name) => savedRoutesOf(project, name));
  return Math.min(Math.ceil(routes.length / ROUTES_PER_SHARD) || 1, JOBS_MAX);
}

function savedRoutesOf({ root, folder, file, target }: CiProject, journey: string): readonly string[] {
  const snapshot = valueIn(target, ["journeys", journey, "snapshot"]);
  const name = snapshotNameOf(journey, typeof snapshot === "string" ? { snapshot } : {});
  // The run itself reports a snapshot that cannot be read.
  const text = orElse(() => snapshotTextAt(resolve(root, folder, dirname(file), name)), undefined);
  const { saved, answers } = parseSnapshot(text ?? "");
  return [...Object.keys(saved), ...Object.keys(answers).filter((route) => answers[route] !== "untested")];
}
