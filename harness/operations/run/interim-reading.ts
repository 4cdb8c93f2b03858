/**
 * Reads the effects so far while the run continues. It does not wait for pending writes, and the result is not stored
 * in the history.
 */

import type { Event } from "../../model/run/event.ts";
import { callsSoFar } from "./record-calls.ts";
import type { Stage } from "./stage.ts";

/**
 * Returns the same kinds of events as the final read, or null if the ground truth cannot be read now. No fault may be
 * active, because the read could trigger it.
 */
export async function readInterim(stage: Stage): Promise<readonly Event[] | null> {
  const { name, groundTruth, running, state, target, now } = stage;
  if (groundTruth.list) return null;
  const books = groundTruth.exists ? await groundTruth.read() : null;
  if (books?.failure || running.environmentEnded() !== null) return null;
  // Read the tables only if there is no `effects` query, because they cost far more to read.
  const reading = target.file.effects === undefined && name === "calm" ? await state.tables?.readSoFar() : undefined;
  const outbound = callsSoFar(stage);
  const where = { at: now(), stage: name };
  const events: Event[] = [];
  // Omit the key records. They expire, so the final read might not confirm them.
  if (books)
    events.push({ type: "observed", ...where, scenario: null, books: { ...books, records: null, quiet: true } });
  if (outbound) events.push({ type: "calls", ...where, outbound });
  if (reading) events.push({ type: "written", ...where, reading });
  return events;
}
