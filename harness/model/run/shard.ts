/** `--shard i/n`: one of several processes that share a run. `idemproof merge` joins their folders. */
import { z } from "zod";

export const SHARDS_MAX = 1_000;

export const shardSchema = z.strictObject({
  /** From 1 to `count`. */
  index: z.int().min(1),
  count: z.int().min(1).max(SHARDS_MAX),
});

export type Shard = z.output<typeof shardSchema>;

/** One start of a shard, as its history and its reports name it. */
export const shardStartSchema = z.strictObject({
  ...shardSchema.shape,
  /** A copy of the folder has the same id. A rerun of the shard has a new one. */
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
   * What all shards of one run have in common, by the name that an error shows, such as `--seed`.
   * It holds no secrets, and nothing that differs between machines.
   */
  settings: z.record(z.string(), z.string()),
  /** Further data for `merge`, such as the scenarios of each shard. */
  plan: z.unknown().optional(),
});

export type ShardMark = z.output<typeof shardMarkSchema>;

/** Reads `2/4`. Null: the text is not a shard. */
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

/** Empty if the two shards belong to one run. */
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
