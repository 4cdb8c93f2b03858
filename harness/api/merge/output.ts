/** The options of `merge`, and its output folder. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import { SHARD_FILE } from "../../history/shard-folder.ts";
import { shownPath } from "../reports/shown-path.ts";

export interface MergeChoices {
  /** Files with known failures, in addition to those that the shards were given. */
  readonly known?: readonly string[];
  readonly failOnLimits?: boolean;
  /** For a load: the path of an earlier load.json. It replaces the one that the shards were given. */
  readonly baseline?: string;
  readonly reportDir: string;
}

/**
 * Locks the output folder. Refuses a shard's folder or its subfolder, because the merged report would overwrite the
 * evidence there.
 */
export function claimOutput(reportDir: string): Promise<ReportDirectory> {
  const path = resolve(reportDir);
  const isOfShard = [path, join(path, "..")].some((folder) => existsSync(join(folder, SHARD_FILE)));
  if (!isOfShard) return ReportDirectory.claim(path);
  throw new Failure("usage", `--report-dir: ${shownPath(path)} belongs to a shard. Give merge a folder of its own`);
}
