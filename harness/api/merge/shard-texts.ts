/** What a merged report says about its shards. */
import { counted } from "../../core/counted.ts";
import { shardText } from "../../model/run/shard.ts";
import type { MergedShards } from "../../report/parts/shard-report.ts";

/** The shard indexes from 1 to `count` that are not in `found`. */
export function missingIndexes(count: number, found: readonly number[]): readonly number[] {
  return Array.from({ length: count }, (_, place) => place + 1).filter((index) => !found.includes(index));
}

export function missingReasons(count: number, missing: readonly number[]): readonly string[] {
  if (missing.length === 0) return [];
  const names = missing.map((index) => shardText({ index, count })).join(", ");
  return missing.length === 1
    ? [`shard ${names} is missing. Run it, and give its folder to merge too`]
    : [`shards ${names} are missing. Run them, and give their folders to merge too`];
}

export function droppedReasons(routes: readonly string[], hasSince: boolean): readonly string[] {
  if (routes.length === 0) return [];
  const cause = hasSince
    ? "the shards recorded or selected different routes. Give all of them the same files"
    : "the test sent other requests in some shards, so that they divided the routes differently. Let the test always send the same routes";
  return [`no shard tested ${routes.join(", ")}, because ${cause}, or omit --shard`];
}

export function shardsNotes({ count, starts }: MergedShards): readonly string[] {
  const found = new Set(starts.map(({ index }) => index)).size;
  const reruns = starts.length > found ? `, with ${counted(starts.length - found, "rerun")}` : "";
  const failed = starts.filter(({ verdict }) => verdict === "fail");
  const earlier = failed.filter((one) => starts.findLast(({ index }) => index === one.index) !== one);
  const rule = "A rerun never removes a failure. After a fix, use a new --run-name or empty folders";
  return [
    `merged ${found} of ${counted(count, "shard")}${reruns}`,
    ...earlier.map(({ index }) => `an earlier start of shard ${shardText({ index, count })} failed. ${rule}`),
    ...(failed.length > 0
      ? [`the histories with violations are in ${failed.map(({ folder }) => folder).join(", ")}`]
      : []),
  ];
}
