/**
 * Adds a note if a fault made a replica exit. The run continues, but real clients of such a service would see failures.
 */
import type { History } from "../../../../model/run/history.ts";

/** The text is the same for every scenario, so that a report shows it once. */
const NOTE =
  "a replica ended because of a fault and was started again. Handle errors of statements and of connections in the service, so that its other requests survive";

export function endedNotes({ faults }: History): readonly string[] {
  return faults.some(({ fault }) => fault === "replica-ended") ? [NOTE] : [];
}
