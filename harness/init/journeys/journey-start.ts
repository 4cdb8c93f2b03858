/** Makes the journeys of a service: from the user's test, from a recording, or from planned requests. */

import { Failure } from "../../core/fail.ts";
import type { Arguments } from "../arguments.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Source } from "../requests/source.ts";
import type { Session } from "../session.ts";
import type { Summary } from "../summary.ts";
import { initJourneys } from "./journeys.ts";
import { initSavedJourney, type Made } from "./saved-journey.ts";
import { isByHand } from "./wanted-journeys.ts";

export async function withJourneys(
  given: Given,
  { traffic, document, payloads }: Arguments,
  source: Source,
  notes: readonly string[],
  session: Session,
): Promise<Summary> {
  const isRecorded = traffic !== null && (isByHand(session.options) || traffic.saved.requests.length > 0);
  const hasJourneys = Object.keys(given.journeys ?? {}).length > 0;
  if (!isRecorded && source.plan === null && hasJourneys) return initJourneys(given, notes, session);
  // Imported lazily, because their libraries are slow to load.
  const making: Promise<Made> = isRecorded
    ? (await import("./recorded-journey.ts")).recordedSteps(given, traffic, session)
    : (await import("./planned-journey.ts")).plannedSteps(given, source, session);
  const made = await making.catch(async (error: unknown) => {
    throw error instanceof Failure ? await session.output.failure(error, given, notes) : error;
  });
  const origin = isRecorded ? (traffic.words?.[0] ?? "recorded") : (document ?? payloads[0] ?? "requests");
  return initSavedJourney(given, made, origin, notes, session);
}
