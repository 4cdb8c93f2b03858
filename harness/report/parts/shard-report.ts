/** Defines and formats the report fields for `--shard` and `merge`. */
import { z } from "zod";
import { type Shard, shardStartSchema, shardText } from "../../model/run/shard.ts";

export const mergedShards = z.strictObject({
  count: z.int(),
  /** The indexes of the shards that are missing, or that did not run to their end. */
  incomplete: z.array(z.int()),
  /** One entry per execution of a shard. A shard that was rerun has several. */
  starts: z.array(
    z.strictObject({
      ...shardStartSchema.pick({ index: true, id: true }).shape,
      /** The folder with the history of this execution. */
      folder: z.string(),
      verdict: z.enum(["pass", "fail", "inconclusive", "skip"]),
      isComplete: z.boolean(),
      durationMs: z.number(),
    }),
  ),
});

export type MergedShards = z.output<typeof mergedShards>;

export function shardNote(shard: Shard): string {
  return `this is only shard ${shardText(shard)}. \`idemproof merge\` gives the verdict of the whole run`;
}

interface Judged {
  readonly verdict: string;
  readonly shard?: Shard | undefined;
}

export const MERGE_DECIDES = "`idemproof merge` gives the verdict";

/**
 * The text after the word "shard" when a full run would pass. `verdict` is still `fail` if the shard has only known
 * failures.
 */
export function shardFinding(shard: Shard, { verdict }: Judged): string {
  return `${shardText(shard)} found no ${verdict === "fail" ? "new " : ""}violation`;
}

export function isIdleShard(report: Judged): report is Judged & { readonly shard: Shard } {
  return report.shard !== undefined && report.verdict === "skip";
}

export function idleShardLine(shard: Shard): string {
  return `SKIP  shard ${shardText(shard)} had nothing to check. Give its folder to \`idemproof merge\` with the others\n`;
}
