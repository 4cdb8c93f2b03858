/**
 * Sets up a command for `--shard`: chooses the seed that all shards share, and writes shard.json into the report
 * folder.
 */
import { createHash, randomUUID } from "node:crypto";
import { Failure } from "../../core/fail.ts";
import { markShard, unmarkShard } from "../../history/shard-folder.ts";
import { digestOf } from "../../model/run/replay-settings.ts";
import type { Shard, ShardMark, ShardStart } from "../../model/run/shard.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { version } from "../package.ts";
import { SEED_MAX } from "../run/run-size.ts";

export interface ShardChoices {
  readonly shard?: Shard | undefined;
  readonly runName?: string | undefined;
  readonly seed?: number;
}

export interface ShardWork {
  readonly command: ShardMark["command"];
  readonly target: DescribedTarget;
  /** Further options that must be equal in all shards, keyed by flag. They must not contain secrets. */
  readonly settings: Readonly<Record<string, string | number | boolean | undefined>>;
  /** The names of the files and folders that the command writes. */
  readonly files: readonly string[];
  readonly plan?: ShardMark["plan"];
}

/**
 * Derives a shard's seed from `--run-name` if `--seed` is not set. Throws a `usage` failure without either, because all
 * shards need the same seed.
 */
export function withSharedSeed<Choices extends ShardChoices>(choices: Choices): Choices {
  const { shard, runName, seed } = choices;
  if (shard === undefined && runName !== undefined) {
    throw new Failure("usage", "found --run-name without --shard, expected both. Add --shard i/n, or remove the name");
  }
  if (shard === undefined || seed !== undefined) return choices;
  if (runName === undefined) {
    throw new Failure(
      "usage",
      "found --shard without --seed or --run-name. All shards of a run need the same seed. Give each of them the same --seed <number>, or the same --run-name <text>, such as the id of the CI run",
    );
  }
  return { ...choices, seed: createHash("sha256").update(runName).digest().readUInt32BE() % SEED_MAX };
}

/**
 * Writes shard.json, or returns undefined without `--shard`. Call this after `ReportDirectory.claim`, and before any
 * file is removed or written.
 */
export async function beginShard(
  directory: string,
  { shard, runName, seed }: ShardChoices,
  { command, target, settings, files, plan }: ShardWork,
): Promise<ShardStart | undefined> {
  if (shard === undefined) return unmarkShard(directory).then(() => undefined);
  const all: ShardWork["settings"] = {
    "version of Idemproof": version,
    target: target.file.name,
    "hash of the target file": digestOf(target).slice(0, 16),
    "--run-name": runName,
    "--seed": seed,
    ...settings,
  };
  const given = Object.entries(all).filter(([, value]) => value !== undefined && value !== false);
  const mark: ShardMark = {
    format: 1,
    command,
    shard: { ...shard, id: randomUUID() },
    startedAt: new Date().toISOString(),
    settings: Object.fromEntries(given.map(([name, value]) => [name, value === true ? "given" : String(value)])),
    plan,
  };
  await markShard(directory, mark, files);
  return mark.shard;
}
