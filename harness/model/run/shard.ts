/**
 * A shard (`--shard i/n`) is one of several processes that each execute part of a run. `idemproof merge` combines their
 * output folders.
 */
import { z } from "zod";

export const SHARDS_MAX = 1_000;

export const shardSchema = z.strictObject({
  /** From 1 to `count`. */
  index: z.int().min(1),
  count: z.int().min(1).max(SHARDS_MAX),
});

export type Shard = z.output<typeof shardSchema>;

/** Identifies one execution of a shard in its history and reports. */
export const shardStartSchema = z.strictObject({
  ...shardSchema.shape,
  /** Unique to this execution, which distinguishes a copied output folder from a rerun of the shard. */
  id: z.uuid(),
});

export type ShardStart = z.output<typeof shardStartSchema>;

/** The file `shard.json`. A shard writes it before it does any work, so that a killed shard has it too. */
export const shardMarkSchema = z.object({
  format: z.literal(1),
  command: z.enum(["run", "explore", "fuzz", "load"]),
  shard: shardStartSchema,
  startedAt: z.iso.datetime(),
  /**
   * The settings that must be equal in all shards of a run, by their name in error messages, such as `--seed`. Excludes
   * secrets and machine-specific values.
   */
  settings: z.record(z.string(), z.string()),
  /** Further data for `merge`, such as the scenarios of each shard. */
  plan: z.unknown().optional(),
});

export type ShardMark = z.output<typeof shardMarkSchema>;

/** Parses a text such as `2/4`. Returns null if it is not a valid shard. */
export function shardIn(text: string): Shard | null {
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(text.trim()) ?? [];
  const { data } = shardSchema.safeParse({ index: Number(index), count: Number(count) });
  return data !== undefined && data.index <= data.count ? data : null;
}

export const EXPECTED_SHARD = `i/n, such as 2/4, where i counts from 1 to n and n is at most ${SHARDS_MAX}`;

export function shardText({ index, count }: Shard): string {
  return `${index}/${count}`;
}

export interface ShardDifference {
  readonly name: string;
  readonly one: string;
  readonly other: string;
}

/** Lists the settings in which two shards differ. Empty if they belong to the same run. */
export function differencesBetween(one: ShardMark, other: ShardMark): readonly ShardDifference[] {
  const [ones, others] = [identityOf(one), identityOf(other)];
  const names = one.command === other.command ? Object.keys({ ...ones, ...others }) : ["command"];
  return names
    .map((name) => ({ name, one: ones[name] ?? "not given", other: others[name] ?? "not given" }))
    .filter((difference) => difference.one !== difference.other);
}

function identityOf({ command, shard, settings }: ShardMark): Readonly<Record<string, string>> {
  return { command, "number of shards": String(shard.count), ...settings };
}
