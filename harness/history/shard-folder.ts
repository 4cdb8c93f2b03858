/** Manages a shard's report folder: its `shard.json`, and the results of earlier executions of the same shard. */
import { mkdir, readFile, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { Failure, messageOf } from "../core/fail.ts";
import { replaceFiles } from "../core/replace-files.ts";
import { differencesBetween, type ShardMark, shardMarkSchema } from "../model/run/shard.ts";
import { checkAreOurs } from "./own-reports.ts";

export const SHARD_FILE = "shard.json";
/** The subfolder that keeps the results of this shard's earlier executions, each under its id. */
export const EARLIER_STARTS = "earlier-starts";

/**
 * Marks a claimed folder as a shard. `files` are the names that the command writes. If an earlier start of the same
 * run wrote them, they are moved aside, so that a later pass cannot hide an earlier failure.
 */
export async function markShard(directory: string, mark: ShardMark, files: readonly string[]): Promise<void> {
  try {
    checkAreOurs(directory, [...files, SHARD_FILE]);
    const before = await readMark(directory).catch(() => null);
    if (before !== null && differencesBetween(before, mark).length === 0) await moveAside(directory, before, files);
    else await unmarkShard(directory);
    // Deletes old result files, so that they are not attributed to this shard. Skips `logs`, which each command checks
    // and removes itself.
    for (const name of files.filter((one) => basename(one) !== "logs")) {
      await rm(join(directory, name), { recursive: true, force: true });
    }
    replaceFiles([{ path: join(directory, SHARD_FILE), content: `${JSON.stringify(mark, null, 2)}\n` }]);
  } catch (error) {
    const message = `the report directory ${directory} cannot be used (${messageOf(error)})`;
    throw new Failure("usage", message, { cause: error });
  }
}

/** Removes the shard file and the earlier starts, because another run is taking over this folder. */
export async function unmarkShard(directory: string): Promise<void> {
  if ((await readMark(directory).catch(() => null)) === null) return;
  for (const name of [EARLIER_STARTS, SHARD_FILE]) await rm(join(directory, name), { recursive: true, force: true });
}

export async function readMark(directory: string): Promise<ShardMark> {
  return shardMarkSchema.parse(JSON.parse(await readFile(join(directory, SHARD_FILE), "utf8")));
}

/** Moves `shard.json` last, so that the next start completes the move if this process is killed. */
async function moveAside(directory: string, { shard }: ShardMark, files: readonly string[]): Promise<void> {
  const aside = join(directory, EARLIER_STARTS, shard.id);
  for (const name of [...files, SHARD_FILE]) {
    await mkdir(dirname(join(aside, name)), { recursive: true });
    await rename(join(directory, name), join(aside, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
  }
}
