/** A reading of the ground truth while the run goes on. It waits for nothing, and is not part of the history. */

import type { Event } from "../model/run/event.ts";
import { callsSoFar } from "./record-calls.ts";
import type { Stage } from "./stage.ts";

/**
 * Returns events like those of the last reading, or null if the ground truth cannot be read now. No fault may be at
 * work in the environment: a request for the ground truth could use it up.
 */
export async function readInterim(stage: Stage): Promise<readonly Event[] | null> {
  const { name, groundTruth, running, state, target, now } = stage;
  if (groundTruth.list) return null;
  const books = groundTruth.exists ? await groundTruth.read() : null;
  if (books?.failure || running.environmentEnded() !== null) return null;
  // Reading the tables costs far more than the query.
  const reading = target.file.effects === undefined && name === "calm" ? await state.tables?.readSoFar() : undefined;
  const outbound = callsSoFar(stage);
  const where = { at: now(), stage: name };
  const events: Event[] = [];
  // Key records expire, so the last reading may not have what this one shows.
  if (books)
    events.push({ type: "observed", ...where, scenario: null, books: { ...books, records: null, quiet: true } });
  if (outbound) events.push({ type: "calls", ...where, outbound });
  if (reading) events.push({ type: "written", ...where, reading });
  return events;
}
