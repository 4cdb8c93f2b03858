/**
 * Reads effects from the service's HTTP list endpoint. A load does this mostly after its traffic, because the endpoint is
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

/** The fewest operations between two readings during the traffic. */
const OPERATIONS_MIN = 8;
const LOOK_MS = 20;

/**
 * Whether the effects are read once from an HTTP list. Not with setups, which only the judge's thread knows, and not if
 * that thread must keep up with table changes.
 */
export function isListed({ groundTruth, setupRows, target }: Stage): boolean {
  const { tables, dependencies } = target.file;
  return groundTruth.list !== undefined && setupRows.rules.size === 0 && !tables?.on && !dependencies;
}

/**
 * Reads the list's first page now and then until the traffic is over. A list with only its newest objects then still
 * shows all of them. The readings get rarer while that page grows.
 */
export async function keepUpWithList({ stage, meter, signal }: PacedLoad): Promise<void> {
  const started = (): number => meter.steps.reduce((sum, { operations }) => sum + operations, 0);
  for (let due = OPERATIONS_MIN; due < Infinity && !signal.aborted; await sleep(LOOK_MS)) {
    const count = started();
    if (count < due) continue;
    // After a failed reading, the next one may still overlap. The last reading reports a lasting failure.
    const room = await stage.groundTruth.list?.keepUp().catch(() => 0);
    due = count + Math.max(OPERATIONS_MIN, room ?? Infinity);
  }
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
