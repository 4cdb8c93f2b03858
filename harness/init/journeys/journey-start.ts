/** Finds start settings with which the journeys of the service pass. */

import { Failure } from "../../core/fail.ts";
import type { Arguments } from "../arguments.ts";
import type { Given } from "../proposal/proposal.ts";
import { madeUpText } from "../recovery/made-up-values.ts";
import { withObservation } from "../recovery/observation.ts";
import type { Invocation } from "../session.ts";
import { confirmStart } from "../start/confirmation.ts";
import { databaseChecks } from "../start/database-check.ts";
import { placeOf } from "../start/place.ts";
import type { Service } from "../start/service.ts";
import type { Summary } from "../summary.ts";
import { forJourneys } from "./journey-variables.ts";
import { initJourneys } from "./journeys.ts";
import { hasForeignStore, isByHand, journeysOf } from "./wanted-journeys.ts";

/** If journeys cannot test this service, returns a string with the reason. `init` then writes operations. */
export async function withJourneys(
  basics: Given,
  { partial, traffic }: Arguments,
  found: Service,
  invocation: Invocation,
): Promise<Summary | string> {
  const { options, output, dialog } = invocation;
  const service = forJourneys(found, options);
  const { problem, ...place } = placeOf(options, partial, service, null, output.path) ?? {};
  const plain = { ...basics, ...place };
  if (partial?.value["journeys"] === undefined && hasForeignStore(plain, options))
    return "A run cannot restore every store of this service";
  const given = { ...plain, journeys: journeysOf(plain, options) };
  const drafted = { candidates: [], caller: given.caller, origin: null, notes: service.notes };
  if (problem !== undefined) throw await output.failure(new Failure("usage", problem), given, drafted);
  await confirmStart(given, service, drafted, invocation, partial);
  const checkOf = databaseChecks(given, service.project, options, dialog);
  const attempt = async (one: Given): Promise<Summary | string> => {
    const session = { ...invocation, files: service.project.files, check: checkOf(one), isTried: true };
    if (invocation.handOver) invocation.handOver.madeUpText = madeUpText(one, service);
    const notes = [...service.notes, ...(one.notes ?? [])];
    if (traffic === null || !(isByHand(options) || traffic.saved.requests.length > 0))
      return initJourneys(one, notes, session);
    // Imported lazily, because its libraries are slow to load.
    const { initRecording } = await import("./saved-recording.ts");
    return initRecording(one, traffic, notes, session);
  };
  return withObservation(given, service, output, attempt, () => []);
}
