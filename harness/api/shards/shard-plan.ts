/**
 * What `shard.json` of `run`, `explore`, and `fuzz` tells `merge`: which shard runs what, and what counts as a failure.
 */

import { createHash } from "node:crypto";
import { join } from "node:path";
import { z } from "zod";
import { RUN_FILES } from "../../history/report-directory.ts";
import { knownFileSchema } from "../../report/known-file.ts";
import { PART_NAMES } from "../../report/parts/whole.ts";
import type { TargetParts } from "../target/target-parts.ts";

const task = z.object({ scenario: z.string(), operation: z.string().optional() });

export const shardPlanSchema = z.object({
  parts: z
    .array(
      z.object({
        /** Relative to the shard's folder. Empty for the first part. */
        folder: z.enum(["", ...PART_NAMES]),
        /** The tasks of each shard. Left out by `fuzz`, where every shard has work. */
        division: z.array(z.array(task).readonly()).readonly().optional(),
      }),
    )
    .min(1),
  /** The files of `--known`, so that `merge` accepts the same failures on another machine. */
  known: z.array(knownFileSchema).optional(),
  failOnLimits: z.boolean().optional(),
});

export type ShardPlan = z.output<typeof shardPlanSchema>;

export function filesOf(parts: TargetParts): readonly string[] {
  return parts.flatMap(({ folder = "" }) => RUN_FILES.map((name) => join(folder, name)));
}

/** A short hash, for a setting that is too long to show in an error. */
export function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 16);
}

/** Sorts a list option, so that its order does not matter when shards are compared. */
export function listSetting(values: readonly string[] | undefined): string | undefined {
  return values && [...new Set(values)].sort().join(",");
}
