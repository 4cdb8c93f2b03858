/**
 * Reads effects from the service's HTTP list endpoint. A load does this only after its traffic, because the endpoint is
 * slow and counts towards the same rate limit.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import type { GroundTruthReading } from "../../model/run/event.ts";
import type { Progress } from "../../model/run/progress.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { TIME_IS_OVER } from "../deadline.ts";
import type { PacedLoad } from "../shapes/running-load.ts";
import { allowanceOf } from "./allowance.ts";

/**
 * Whether the effects are read once from an HTTP list. Not with setups, which only the judge's thread knows, and not if
 * that thread must keep up with table changes.
 */
export function isListed({ groundTruth, setupRows, target }: Stage): boolean {
  const { tables, dependencies } = target.file;
  return groundTruth.list !== undefined && setupRows.rules.size === 0 && !tables?.on && !dependencies;
}

export async function listedEffects({ stage, deadline }: PacedLoad, progress: Progress): Promise<GroundTruthReading> {
  progress.step("reading the list");
  const reading = sleep(EFFECT_WITHIN_MS).then(() => stage.groundTruth.readAtTheEnd(EFFECT_WITHIN_MS));
  const found = await deadline.within("service", reading);
  if (found !== TIME_IS_OVER) return found;
  return {
    effects: null,
    records: null,
    quiet: false,
    failure: `Idemproof was still reading the list ${deadline.when}`,
  };
}

/**
 * Throws if shards would share a list without markers. A shard knows only its own responses, so it could mistake
 * another shard's rows for duplicates.
 */
export function checkListWithShards({ target }: Stage, shards: number): void {
  if (shards > 1 && allowanceOf(target)?.keepsResponses)
    throw new Failure(
      "usage",
      "--effects: the list shows no text that is unique to each request, so shards cannot tell their rows apart: write ${operation} into a field of --body that the list shows, or leave out --shard",
    );
}
