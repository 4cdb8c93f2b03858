/** Finds the shards in the folders that `merge` is given, and refuses those that cannot be parts of one run. */
import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { EARLIER_STARTS, readMark, SHARD_FILE } from "../../history/shard-folder.ts";
import { differencesBetween, type ShardMark, shardText } from "../../model/run/shard.ts";
import { shownPath } from "../reports/shown-path.ts";

/** The folder and metadata of one run of a shard. A rerun of the shard has its own entry. */
export interface FoundShard {
  readonly directory: string;
  readonly mark: ShardMark;
}

/** Sorted by shard index, and then by time. */
export type FoundShards = readonly [FoundShard, ...FoundShard[]];

/** The search depth. It is enough for downloaded CI artifacts inside one folder per run. */
const DEPTH_MAX = 5;

/** Finds the shards in or below `folders`. Throws a `usage` failure if a shard is a copy, or belongs to another run. */
export async function findShards(folders: readonly string[]): Promise<FoundShards> {
  const found = await Promise.all(folders.map((folder) => shardsIn(resolve(folder), DEPTH_MAX)));
  const [first, ...others] = found.flat().sort(byIndexAndTime);
  const empty = folders.filter((_, index) => found[index]?.length === 0);
  if (first === undefined) throw noShardIn(empty);
  const shards: FoundShards = [first, ...others];
  checkOneRun(shards);
  checkNoCopies(shards);
  // Accepts a path without a shard only if a shard is missing, because that shard may never have started. Otherwise the
  // path is a mistake.
  const isMissing = new Set(shards.map(({ mark }) => mark.shard.index)).size < first.mark.shard.count;
  if (empty.length > 0 && !isMissing) throw noShardIn(empty);
  return shards;
}

async function shardsIn(directory: string, depth: number): Promise<readonly FoundShard[]> {
  const entries = await entriesOf(directory);
  const has = (name: string): boolean => entries.some((entry) => entry.name === name);
  if (has(SHARD_FILE)) {
    return [{ directory, mark: await markIn(directory) }, ...(await shardsIn(join(directory, EARLIER_STARTS), 1))];
  }
  if (has("history.ndjson") || (has("load.json") && has("windows"))) throw notAShard(directory);
  const below = entries.filter((entry) => depth > 0 && !entry.isFile() && !/^\.|^node_modules$/.test(entry.name));
  return (await Promise.all(below.map(({ name }) => shardsIn(join(directory, name), depth - 1)))).flat();
}

/** Throws for an unreadable folder instead of skipping it, because it may contain a failure. */
function entriesOf(directory: string) {
  return readdir(directory, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR") return [];
    throw new Failure("usage", `${shownPath(directory)} cannot be read (${messageOf(error)})`, { cause: error });
  });
}

function markIn(directory: string): Promise<ShardMark> {
  return readMark(directory).catch((error: unknown) => {
    const path = shownPath(join(directory, SHARD_FILE));
    const advice = "Copy the folder again, or merge with the version of Idemproof that ran the shards";
    throw new Failure("usage", `${path} is damaged, or another version wrote it. ${advice}`, { cause: error });
  });
}

function byIndexAndTime({ mark: one }: FoundShard, { mark: other }: FoundShard): number {
  return one.shard.index - other.shard.index || Date.parse(one.startedAt) - Date.parse(other.startedAt);
}

/** Compares each shard with the run that most shards belong to, so that the message names the shard that differs. */
function checkOneRun(shards: FoundShards): void {
  const runs = grouped(shards, ({ mark }) => JSON.stringify([mark.command, mark.shard.count, mark.settings]));
  const [[usual] = shards] = [...runs.values()].sort((one, other) => other.length - one.length);
  for (const shard of shards) {
    const differences = differencesBetween(shard.mark, usual.mark);
    // Mentions the division of work only if nothing else differs, because it follows from the other settings.
    const [first, ...others] = differences.filter(({ name }) => differences.length === 1 || !name.includes("division"));
    if (first === undefined) continue;
    const lines = [first, ...others].map(({ name, one, other }) => `  ${name}: found ${one}, expected ${other}`);
    const head = `${named(shard)} belongs to another run than ${named(usual)}:`;
    throw new Failure("usage", [head, ...lines, "Merge only the folders of one run"].join("\n"));
  }
}

function checkNoCopies(shards: FoundShards): void {
  for (const [one, copy] of grouped(shards, ({ mark }) => mark.shard.id).values()) {
    if (copy === undefined) continue;
    const found = one.directory === copy.directory ? "is given twice" : `is a copy of ${shownPath(one.directory)}`;
    throw new Failure("usage", `${named(copy)} ${found}. Give each shard once`);
  }
}

function named({ directory, mark }: FoundShard): string {
  return `${shownPath(directory)} (shard ${shardText(mark.shard)})`;
}

function noShardIn(folders: readonly string[]): Failure {
  const expected = `expected the --report-dir of a command with --shard (it has a ${SHARD_FILE}), or a folder above it`;
  return new Failure("usage", `found no shard in ${folders.join(", ")}, ${expected}`);
}

export function notAShard(directory: string): Failure {
  const found = `${shownPath(directory)} has the results of a run that no ${SHARD_FILE} beside them names`;
  return new Failure("usage", `${found}. Merge only whole folders that a command with --shard wrote`);
}
