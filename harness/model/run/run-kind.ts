/** Tells the runs of journeys, of related groups, and of plain operations apart. */
import type { RunFacts } from "./event.ts";

export function isOfJourneys(run: RunFacts | null | undefined): boolean {
  return run?.groupKinds?.includes("journey") ?? false;
}

/** Groups and journeys compare each trial with a baseline. Other runs count the effects of each operation. */
export function hasBaselines(run: RunFacts): boolean {
  return run.isRelated === true || isOfJourneys(run);
}
