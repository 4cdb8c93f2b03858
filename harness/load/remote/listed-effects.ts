/** The list of a running service is slow and shares its rate limit, so a load reads it only after the traffic. */
import { setTimeout as sleep } from "node:timers/promises";
import type { GroundTruthReading } from "../../model/run/event.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Progress } from "../../runner/progress.ts";
import type { Stage } from "../../runner/stage.ts";
import { TIME_IS_OVER } from "../deadline.ts";
import type { PacedLoad } from "../shapes/running-load.ts";

/** Only the judge's thread knows the setups of a load, and it must not fall behind the changes of tables. */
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
